using System.Text.Json.Nodes;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>The events that an operator has skipped for a reaction, or whose dead letters were dropped. Their work may have been done by
/// hand, so a rewind leaves them out. The layout is in docs/internals/journal-format.md.</summary>
internal static class SkippedEvents
{
    private const int PerRecord = 1500;

    /// <summary>The id of a delivery, which is the same in every copy of the book.</summary>
    public static Guid IdOf(string reaction, RecordedEvent recorded) => IdempotencyId.Of(reaction, recorded).Value;

    /// <param name="book">The book.</param>
    /// <param name="reaction">The name of the reaction, without its prefix.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static async ValueTask<HashSet<Guid>> ReadAsync(StoredBook book, string reaction, CancellationToken cancellationToken) =>
        [.. (await ReadPagesAsync(book, reaction, cancellationToken).ConfigureAwait(false)).SelectMany(page => page)];

    /// <summary>Adds events from level 0.7.0 on. Can be repeated.</summary>
    public static async Task AddAsync(StoredBook book, string reaction, IEnumerable<Guid> ids, CancellationToken cancellationToken)
    {
        if (await StoredBook.ReadLevelAsync(book.Coordinator, cancellationToken).ConfigureAwait(false) < BookLevels.V07)
            return;
        var pages = await ReadPagesAsync(book, reaction, cancellationToken).ConfigureAwait(false);
        Guid[] left = [.. ids.Except(pages.SelectMany(page => page))];
        for (var page = pages.Count(each => each.Length == PerRecord); left.Length > 0; page++)
        {
            Guid[] stored = [];
            await RecordOf(reaction, page).ChangeAsync(book, found =>
            {
                stored = [.. IdsIn(found).Union(left).Take(PerRecord)];
                return new JsonObject
                {
                    ["format"] = 1,
                    ["ids"] = new JsonArray([.. stored.Select(id => JsonValue.Create(id.ToString("N")))]),
                };
            }, cancellationToken).ConfigureAwait(false);
            left = [.. left.Except(stored)];
        }
    }

    /// <summary>Deletes the last record first, so that an interrupted call leaves no gap.</summary>
    public static async Task ClearAsync(StoredBook book, string reaction, CancellationToken cancellationToken)
    {
        for (var page = (await ReadPagesAsync(book, reaction, cancellationToken).ConfigureAwait(false)).Count - 1; page >= 0; page--)
            await RecordOf(reaction, page).ChangeAsync(book, static _ => null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Only the last record can have room left.</summary>
    private static async ValueTask<List<Guid[]>> ReadPagesAsync(StoredBook book, string reaction, CancellationToken cancellationToken)
    {
        List<Guid[]> pages = [];
        while (pages is [] or [.., { Length: PerRecord }]
            && await RecordOf(reaction, pages.Count).ReadAsync(book, cancellationToken).ConfigureAwait(false) is { } record)
            pages.Add([.. IdsIn(record)]);
        return pages;
    }

    private static FeatureRecord RecordOf(string reaction, int page) =>
        new(page == 0 ? $"skipped.{reaction}" : $"skipped{page}.{reaction}");

    private static IEnumerable<Guid> IdsIn(JsonNode? record) => record?["ids"]?.AsArray().GetValues<string>().Select(Guid.Parse) ?? [];
}
