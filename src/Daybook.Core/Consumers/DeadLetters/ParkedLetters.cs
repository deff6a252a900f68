using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Reactions;

/// <summary>
/// Keeps the parked events of subscriptions as dead letters. A subscriber notes a parked or replayed event in the subscription's record,
/// in one step with its progress. The owner of the partition applies the note to the letters, and then removes it.
/// </summary>
internal sealed class ParkedLetters(LetterContext context, LetterIndex index) : IParkedLetters
{
    public async ValueTask<List<ParkedRecord>> ListAsync(string subscription, CancellationToken token) =>
        await ListAsync(await context.OpenStoreAsync(token).ConfigureAwait(false), subscription, token).ConfigureAwait(false);

    public static async ValueTask<List<ParkedRecord>> ListAsync(LetterStore store, string subscription, CancellationToken cancellationToken)
    {
        var name = LetterKey.OfSubscription(subscription);
        return (await store.ReadWaitingAsync(key => key.Reaction == name, cancellationToken).ConfigureAwait(false)).ConvertAll(
            letter => new ParkedRecord(letter.Partition, letter.Offset, letter.Stream, letter.Version, letter.Error, letter.FailedAt));
    }

    public async ValueTask<ParkedCopy?> ReadAsync(LetterAddress parked, CancellationToken cancellationToken)
    {
        var (key, copy) = (KeyOf(parked), default(ParkedCopy));
        await index.UseAsync(parked.Partition, async letters =>
        {
            if (!context.Router.Owns(parked.Partition)) // a standby does not hear of the owner's changes
                letters = await index.RecentAsync(cancellationToken).ConfigureAwait(false);
            if (letters.Find(key)?.ReplayedAt is null
                && await letters.Store.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } letter)
                copy = new(await letters.Store.ReadEventAsync(key, letter, cancellationToken).ConfigureAwait(false),
                    letter.Error, letter.FailedAt);
        }, cancellationToken).ConfigureAwait(false);
        return copy;
    }

    /// <summary>A process that stands by may call this too, so its listing may lack the letter.</summary>
    public ValueTask DropAsync(LetterAddress parked, CancellationToken cancellationToken)
    {
        var key = KeyOf(parked);
        return index.UseAsync(parked.Partition,
            letters => letters.Find(key) is { ReplayedAt: not null } ? default
                : letters.DeleteAsync(letters.Find(key) ?? new LetterEntry(key, [key.Head]), cancellationToken),
            cancellationToken);
    }

    public async ValueTask ApplyNotesAsync(
        LocalPartitionClient owner, string subscription, PartitionId partition, CancellationToken cancellationToken)
    {
        _ = context.Router.OwnerOf(partition);
        var record = new SubscriptionRecord(owner, subscription);
        await index.UseAsync(partition, ApplyAsync, cancellationToken).ConfigureAwait(false);

        async ValueTask ApplyAsync(ListedLetters letters)
        {
            // The flag comes first: whoever drops an event after this read must also drop its letter.
            var state = await record.ChangeAsync(
                found => found is { HasLetters: false } ? found with { HasLetters = true } : found, cancellationToken)
                .ConfigureAwait(false);
            var applied = new HashSet<ParkedRecord>();
            foreach (var (note, isReplayed) in state?.NotesIn(partition) ?? [])
            {
                var key = KeyOf(new LetterAddress(partition, subscription, new StreamId(note.Stream), new StreamVersion(note.Version)));
                if (isReplayed ? await TryEndAsync(letters, key).ConfigureAwait(false) || !state!.Remembers(note)
                    : await TryKeepAsync(owner, letters, key, note, cancellationToken).ConfigureAwait(false))
                    applied.Add(note);
            }
            if (applied.Count > 0)
                await record.ChangeAsync(found => found?.WithoutNotes(applied), cancellationToken).ConfigureAwait(false);
        }
    }

    private LetterKey KeyOf(LetterAddress parked) =>
        LetterKey.Of(LetterKey.OfSubscription(parked.Reaction), parked.Stream, parked.Version, context.Router.Map);

    private async ValueTask<bool> TryEndAsync(ListedLetters letters, LetterKey key)
    {
        if (letters.Find(key) is { IsPending: true })
            await letters.MarkReplayedAsync(key, context.Time.GetUtcNow()).ConfigureAwait(false);
        return letters.Find(key) is { Exists: true };
    }

    /// <returns>False if the event is gone from the journal, or the subscription has reached its limit of letters.</returns>
    private async ValueTask<bool> TryKeepAsync(
        LocalPartitionClient owner, ListedLetters letters, LetterKey key, ParkedRecord note, CancellationToken cancellationToken)
    {
        var recorded = await FindEventAsync(owner, note, cancellationToken).ConfigureAwait(false);
        var failure = new LetterFailure(1, note.At, note.Reason);
        if (letters.Find(key) is { IsPending: true }
            && await letters.Store.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } known
            && (recorded is null || known.Id == IdempotencyId.Of(key.Reaction, recorded).Value))
        {
            await letters.Store.RecordFailureAsync(key, failure with { Attempts = known.Attempts + 1 }, cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        if (letters.Find(key) is { } obsolete)
            await letters.DeleteAsync(obsolete, cancellationToken).ConfigureAwait(false);
        if (recorded is null)
            return false;
        var parts = LetterContent.Split(recorded);
        var letter = LetterRecord.Of(key.Reaction, recorded, parts, failure);
        return await letters.TryCreateAsync(key, letter, parts, context.Options.MaxDeadLetters, cancellationToken).ConfigureAwait(false);
    }

    private static async ValueTask<RecordedEvent?> FindEventAsync(
        LocalPartitionClient owner, ParkedRecord note, CancellationToken cancellationToken)
    {
        try
        {
            return await owner.ReadHistoryAsync(new StreamId(note.Stream), note.Version, note.Version, cancellationToken)
                .ConfigureAwait(false) is [var found]
                ? found with { Position = new Position(new PartitionId(note.Partition), new JournalOffset(note.Offset)) }
                : null;
        }
        catch (DaybookException)
        {
            return null; // the note stays, and is tried again later
        }
    }
}
