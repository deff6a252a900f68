using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// A coordination record of a feature, in JSON. Its key says whether backups, clones, promotions and re-partitionings carry it, so the tool
/// copies it correctly without knowing the feature.
/// </summary>
/// <param name="name">One segment of a key, which begins with the feature's name.</param>
/// <param name="isCopied">False for a record that can be rebuilt. One that is copied must not hold offsets, which a copy may change.
/// </param>
internal sealed class FeatureRecord(string name, bool isCopied = true)
{
    private readonly CheckRecords _record = name.Contains('/', StringComparison.Ordinal)
        ? throw new ArgumentException($"'{name}' contains a slash, so no copy of the book would find the record.", nameof(name))
        : new($"{(isCopied ? BookKeys.Features : BookKeys.FeatureCaches)}/{name}");

    /// <returns>Null if there is no record.</returns>
    public async ValueTask<JsonNode?> ReadAsync(StoredBook book, CancellationToken cancellationToken) =>
        Parse(await _record.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false));

    /// <summary>Changes the record by compare-and-set.</summary>
    /// <param name="book">Where it is.</param>
    /// <param name="change">Gets the content, if any, and returns the new one; null to delete the record. It may be called again.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task ChangeAsync(StoredBook book, Func<JsonNode?, JsonNode?> change, CancellationToken cancellationToken) =>
        _record.ChangeAsync(book.Coordinator,
            found => change(Parse(found)) is { } changed ? Encoding.UTF8.GetBytes(changed.ToJsonString()) : null, cancellationToken);

    private static JsonNode? Parse(CoordinationRecord? record)
    {
        try
        {
            return record is null ? null : JsonNode.Parse(record.Value.Span);
        }
        catch (JsonException e)
        {
            throw VersionedRecord.Damaged(record!.Key, e.Message);
        }
    }
}
