using System.Text.Json.Nodes;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>A set of names in a coordination record.</summary>
internal sealed class RecordedNames(Book book, string recordName)
{
    private const int Format = 1;

    private readonly FeatureRecord _record = new(recordName);

    /// <summary>The names of a book's outboxes. A process that lacks one learns there that it exists.</summary>
    public static RecordedNames OfOutboxes(Book book) => new(book, "outboxes");

    public async ValueTask<string[]> ReadAsync(CancellationToken cancellationToken) =>
        NamesIn(await _record.ReadAsync(book.Storage.Value!, cancellationToken).ConfigureAwait(false));

    public Task AddAsync(IEnumerable<string> names, CancellationToken cancellationToken) =>
        ChangeAsync(known => known.Union(names), cancellationToken);

    public Task RemoveAsync(string name, CancellationToken cancellationToken) =>
        ChangeAsync(known => known.Where(each => each != name), cancellationToken);

    private static string[] NamesIn(JsonNode? record)
    {
        if (record is null)
            return [];
        if (record is not JsonObject || (int?)record["format"] != Format || record["names"] is not JsonArray names)
            throw new DaybookException(ErrorCode.NewerFormat,
                "The record of the book's outboxes has an unknown format. Run the release of Daybook that wrote it.");
        return [.. names.Select(name => $"{name}")];
    }

    private Task ChangeAsync(Func<string[], IEnumerable<string>> change, CancellationToken cancellationToken) =>
        _record.ChangeAsync(book.Storage.Value!, record =>
        {
            var names = change(NamesIn(record)).Select(name => (JsonNode?)name).ToArray();
            return names.Length == 0 ? null : new JsonObject { ["format"] = Format, ["names"] = new JsonArray(names) };
        }, cancellationToken);
}
