using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Operations;

/// <summary>The level of a book, and the progress of its upgrade.</summary>
internal static class UpgradeQuery
{
    public static Query<UpgradeStatus> Status { get; } = Query.OfAnyBook(
        "api/upgrade", UpgradeJson.Default.UpgradeStatus, (book, _, cancellationToken) => book.UpgradeStatusAsync(cancellationToken));
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(UpgradeStatus))]
internal sealed partial class UpgradeJson : JsonSerializerContext;
