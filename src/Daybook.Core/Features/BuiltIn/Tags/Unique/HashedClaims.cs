using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The record which says that all unique values have claims with hashed names. It is written from level 0.7.0 on.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Erasing">The categories that may still have plain claims.</param>
internal sealed record HashedClaims(int Format, string[] Erasing)
{
    private const int NewestFormat = 1;
    private const string Name = "hashed-claims";

    private static readonly FeatureRecord s_record = new(Name);

    /// <returns>The <see cref="Erasing"/> categories; null if there is no record.</returns>
    public static async ValueTask<string[]?> ReadAsync(StoredBook book, CancellationToken cancellationToken) =>
        Parse(await s_record.ReadAsync(book, cancellationToken).ConfigureAwait(false));

    /// <summary>Reads the record for a process that starts, and writes it if the model cannot have any plain claim.</summary>
    public static async ValueTask AdmitAsync(StoredBook book, CurrentModel models, StoredStreams streams, CancellationToken token)
    {
        var model = models.Now;
        string[] categories = [.. UniqueProperties.RulesIn(model).Select(rule => rule.Claims.Category)];
        if (book.Level < BookLevels.V07 || categories.Length == 0 || model.Shapes.IsTrial)
            return;
        models.Claims.Erasing = await ReadAsync(book, token).ConfigureAwait(false);
        if (models.Claims.Erasing is null && (book.IsNew || (!models.MayChange && await HasNoneAsync().ConfigureAwait(false))))
            models.Claims.Erasing = await AddAsync(book, model, [], token).ConfigureAwait(false);

        // A running owner may not know the level yet.
        async ValueTask<bool> HasNoneAsync() => !await NameCheck.IsRunningAsync(book, token).ConfigureAwait(false)
            && await streams.AreEmptyAsync(categories, token).ConfigureAwait(false);
    }

    /// <summary>Records that the values of a model have their hashed claims. Those of other aggregates wait for a backfill.</summary>
    /// <returns>The categories to erase.</returns>
    public static async Task<string[]> AddAsync(
        StoredBook book, BookModel model, IReadOnlyCollection<string> erasing, CancellationToken cancellationToken)
    {
        if (!book.IsNew || erasing.Count > 0)
            await UniqueProtection.DropOthersAsync(book, model, cancellationToken).ConfigureAwait(false);
        return await ChangeAsync(book, found => found.Union(erasing), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records that categories have no plain claims any more.</summary>
    /// <returns>The categories that are left.</returns>
    public static Task<string[]> RemoveAsync(StoredBook book, string[] erased, CancellationToken cancellationToken) =>
        ChangeAsync(book, found => found.Except(erased), cancellationToken);

    /// <summary>Call it before a closed book gets claims from elsewhere. Its next start then reads plain ones again, and replaces them.
    /// </summary>
    public static Task ResetAsync(StoredBook book, CancellationToken cancellationToken) =>
        s_record.ChangeAsync(book, _ => null, cancellationToken);

    private static async Task<string[]> ChangeAsync(
        StoredBook book, Func<string[], IEnumerable<string>> change, CancellationToken cancellationToken)
    {
        string[] erasing = [];
        await s_record.ChangeAsync(
            book,
            found =>
            {
                erasing = [.. change(Parse(found) ?? []).Order(StringComparer.Ordinal)];
                return JsonSerializer.SerializeToNode(new(NewestFormat, erasing), HashedClaimsJson.Default.HashedClaims);
            },
            cancellationToken).ConfigureAwait(false);
        return erasing;
    }

    private static string[]? Parse(JsonNode? found) => found is null ? null
        : VersionedRecord.Parse(Name, Encoding.UTF8.GetBytes(found.ToJsonString()), NewestFormat, HashedClaimsJson.Default.HashedClaims)
            ?.Erasing ?? throw VersionedRecord.Damaged(Name, "It holds no categories.");
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(HashedClaims))]
internal sealed partial class HashedClaimsJson : JsonSerializerContext;
