using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>
/// Finds out whether a key store has none of a book's keys. Unlike the <see cref="KeyStoreCheck"/>, it needs no owner and writes nothing,
/// so it can run before a migration. Damage in a journal only ends the search, because the owner reports it.
/// </summary>
internal sealed class ForeignKeyStore(StoredBook storage, StoredStreams streams)
{
    private const int RecordsAtOnce = 512;

    public static DaybookException Refusal(HashSet<string> lost) => new(ErrorCode.Corrupted,
        $"The key store has none of this book's keys. Keys are missing for {(lost.Count < KeyAudit.ManyKeys ? "" : "at least ")}" +
        $"{lost.Count} data subjects: {MissingKeys.Describe(lost)}. " +
        "Backups contain no keys, and keys move with a book only into PostgreSQL: copy them with 'daybook keys copy', or choose the " +
        "right store with UseSubjectKeys. If they are permanently lost, open the book with AllowMissingSubjectKeys and forget the " +
        "subjects that Admin.FindMissingSubjectKeysAsync returns.");

    /// <returns>The refusal; null if the model's key store may be the book's own.</returns>
    public async ValueTask<DaybookException?> FindAsync(BookModel model, CancellationToken cancellationToken)
    {
        if (!model.Codec.Transforms || model.Codec.Personal.Keys is not { Store: var store })
            return null;
        var witnesses = await KeyStoreProbe.ReadWitnessesAsync(storage.Coordinator, cancellationToken).ConfigureAwait(false);
        if (witnesses is not null && await witnesses.AreInAsync(store, cancellationToken).ConfigureAwait(false))
            return null;
        var forgotten = (witnesses?.Erased ?? []).Select(key => key.Subject).ToHashSet(StringComparer.Ordinal);
        if (!await streams.VisitAllAsync(AddForgottenAsync, cancellationToken).ConfigureAwait(false))
            return null;
        var audit = new KeyAudit(store, forgotten.Contains) { EnoughForeign = KeyAudit.ManyKeys, EndsAtRightKey = true };
        var events = storage.ReadJournalsAsync(cancellationToken).Where(journal => journal.HasLedgers)
            .SelectMany(journal => EventsAsync(journal, cancellationToken));
        await audit.RunAsync(events, progress: null, cancellationToken).ConfigureAwait(false);
        return audit.IsForeign ? Refusal(audit.Lost) : null;

        async ValueTask<bool> AddForgottenAsync(StoredPartition partition)
        {
            await foreach (var erased in StoredErasures.ReadAsync(storage, partition, cancellationToken).ConfigureAwait(false))
                forgotten.Add(erased.Subject);
            return true;
        }
    }

    private static async IAsyncEnumerable<RecordedEvent> EventsAsync(
        StoredJournal journal, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var cursor = new FeedCursor(journal.Partition, journal.Reader, journal.Start);
        await using var disposing = cursor.ConfigureAwait(false);
        while (await TryReadAsync(cursor, cancellationToken).ConfigureAwait(false) is { } events)
        {
            foreach (var recorded in events)
                yield return recorded;
            Job.Heartbeat();
        }
    }

    private static async ValueTask<IReadOnlyList<RecordedEvent>?> TryReadAsync(FeedCursor cursor, CancellationToken cancellationToken)
    {
        try
        {
            var batch = await cursor.ReadAsync(new JournalOffset(long.MaxValue), RecordsAtOnce, cancellationToken).ConfigureAwait(false);
            return batch?.Events;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger or ErrorCode.Truncated)
        {
            return null;
        }
    }
}
