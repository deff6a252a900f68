using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>Reads the erasures that a partition has recorded, without its owner.</summary>
internal static class StoredErasures
{
    /// <summary>The newest come first.</summary>
    public static async IAsyncEnumerable<ErasedKey> ReadAsync(
        StoredBook book, StoredPartition partition, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var own = (await book.ReadMapAsync(cancellationToken).ConfigureAwait(false)).OwnStreamOf(partition.Id);
        var view = await partition.ViewOfAsync(own, cancellationToken).ConfigureAwait(false);
        await foreach (var e in partition.Reader.BackwardsAsync(own.Value, view, long.MaxValue, cancellationToken).UntilTruncated()
            .ConfigureAwait(false))
        {
            if (e.Type == DataSubjectForgotten.Type
                && JsonSerializer.Deserialize(e.Data.Span, ErasureJson.Default.DataSubjectForgotten) is { } forgotten)
                yield return new ErasedKey(forgotten.Subject, forgotten.At);
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(DataSubjectForgotten))]
internal sealed partial class ErasureJson : JsonSerializerContext;
