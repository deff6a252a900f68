using System.Text.Json.Nodes;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>The events that an operator has skipped for a reaction, or whose dead letters were dropped. Their work may have been done by
/// hand, so a rewind leaves them out. The layout is in docs/internals/journal-format.md.</summary>
internal static class SkippedEvents
{
    /// <summary>So many fit into a record.</summary>
    private const int Most = 1500;

    /// <summary>The id of a delivery, which is the same in every copy of the book.</summary>
    public static Guid IdOf(string reaction, RecordedEvent recorded) => IdempotencyId.Of(reaction, recorded).Value;

    /// <param name="book">The book.</param>
    /// <param name="reaction">The name of the reaction, without its prefix.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static async ValueTask<HashSet<Guid>> ReadAsync(StoredBook book, string reaction, CancellationToken cancellationToken) =>
        [.. IdsIn(await RecordOf(reaction).ReadAsync(book, cancellationToken).ConfigureAwait(false))];

    /// <summary>Adds events from level 0.7.0 on. Can be repeated.</summary>
    public static async Task AddAsync(StoredBook book, string reaction, IEnumerable<Guid> ids, CancellationToken cancellationToken)
    {
        if (await StoredBook.ReadLevelAsync(book.Coordinator, cancellationToken).ConfigureAwait(false) < BookLevels.V07)
            return;
        await RecordOf(reaction).ChangeAsync(book, found => new JsonObject
        {
            ["format"] = 1,
            ["ids"] = new JsonArray([.. IdsIn(found).Union(ids).TakeLast(Most).Select(id => JsonValue.Create(id.ToString("N")))]),
        }, cancellationToken).ConfigureAwait(false);
    }

    public static Task ClearAsync(StoredBook book, string reaction, CancellationToken cancellationToken) =>
        RecordOf(reaction).ChangeAsync(book, static _ => null, cancellationToken);

    private static FeatureRecord RecordOf(string reaction) => new($"skipped.{reaction}");

    private static IEnumerable<Guid> IdsIn(JsonNode? record) => record?["ids"]?.AsArray().GetValues<string>().Select(Guid.Parse) ?? [];
}
