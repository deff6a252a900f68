using System.Text.Json.Nodes;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook;

/// <summary>The book's copy of the sink's <see cref="CodeEntry"/> list, for a process that starts while the sink is down.</summary>
internal static class CodeCopy
{
    /// <summary>How many entries of one projection are kept, so that the record does not grow with every release.</summary>
    private const int MostEntries = 16;

    private static readonly FeatureRecord s_record = new("projection-codes", isCopied: false);

    public static async ValueTask<IReadOnlyList<CodeEntry>> ReadAsync(StoredBook book, CancellationToken cancellationToken) =>
        Parse(await s_record.ReadAsync(book, cancellationToken).ConfigureAwait(false));

    public static async Task AddAsync(StoredBook book, CodeEntry entry, CancellationToken cancellationToken)
    {
        if (!entry.IsLatestIn(await ReadAsync(book, cancellationToken).ConfigureAwait(false)))
            await s_record.ChangeAsync(book, found => Write(Parse(found), entry), cancellationToken).ConfigureAwait(false);
    }

    private static List<CodeEntry> Parse(JsonNode? record) =>
    [
        .. from row in record?.AsArray() ?? []
           select new CodeEntry((string)row![0]!, (int)row[1]!, (uint)row[2]!, (int)row[3]!),
    ];

    /// <summary>An entry replaces one of the same code, which was about another sink.</summary>
    private static JsonArray Write(List<CodeEntry> entries, CodeEntry added) => new(
    [
        .. from entry in entries.Where(each => each with { Version = added.Version } != added).Append(added)
               .GroupBy(each => each.Name).SelectMany(ofName => ofName.TakeLast(MostEntries))
           select new JsonArray(entry.Name, entry.Declared, entry.Code, entry.Version),
    ]);
}
