using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>The parked events of a subscription: its dead letters, overridden by the notes in its record that the owners have not applied
/// yet. Notes are applied before they are removed, so the record is read first.</summary>
internal sealed class ParkedEvents(SubscriptionRecord record, IPartitionClient partitions)
{
    /// <summary>How many seconds a replay waits for room in the record.</summary>
    private const int Patience = 30;

    /// <summary>The reason of a job that parked events block.</summary>
    public static string Describe(IEnumerable<(string Subscription, int Count)> parked) =>
        $"Parked events: {string.Join(", ", parked.Select(each => $"{each.Count} of subscription '{each.Subscription}'"))}. " +
        "List them with IEventStore.ParkedAsync, then replay or drop them.";

    /// <summary>The oldest first.</summary>
    public async ValueTask<IReadOnlyList<ParkedRecord>> ListAsync(SubscriptionState? state, CancellationToken cancellationToken)
    {
        if (state is not { HasLetters: true })
            return state?.Parked ?? [];
        var letters = await partitions.QueryAsync(new ParkedLettersQuery(default, record.Name), cancellationToken).ConfigureAwait(false);
        return Merge(state, letters);
    }

    public static IReadOnlyList<ParkedRecord> Merge(SubscriptionState state, IEnumerable<ParkedRecord> letters)
    {
        var noted = state.Parked.Concat(state.Replayed ?? []).Select(note => (note.Stream, note.Version)).ToHashSet();
        return [.. letters.Where(letter => !noted.Contains((letter.Stream, letter.Version))).Concat(state.Parked)
            .OrderBy(parked => (parked.At, parked.Partition, parked.Offset, parked.Version))];
    }

    /// <summary>Notes that an event is wanted again, which the holder of its partition sees.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: too many events are waiting for a subscriber.</exception>
    public async ValueTask ReplayAsync(ParkedEvent parked, Scheduler scheduler, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var waited = 0; !await TryReplayAsync(parked, cancellationToken).ConfigureAwait(false); waited++)
        {
            if (waited == Patience)
                throw new DaybookException(ErrorCode.Overloaded,
                    $"The subscription '{record.Name}' has no room for another replay. Let a subscriber handle the events that are " +
                    "being replayed, or drop some parked events, and try again.");
            await scheduler.DelayAsync(TimeSpan.FromSeconds(1), time, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken)
    {
        var state = await record.ChangeAsync(
            found => NoteOf(parked, found?.Parked) is { } note ? found!.Without(note) : found, cancellationToken).ConfigureAwait(false);
        if (state is { HasLetters: true })
            await partitions.QueryAsync(new DropParkedQuery(AddressOf(parked.Stream, parked.Version)), cancellationToken)
                .ConfigureAwait(false);
    }

    /// <summary>The copy of an event in its letter; null if it has none.</summary>
    public ValueTask<ParkedCopy?> ReadCopyAsync(StreamId stream, StreamVersion version, CancellationToken cancellationToken) =>
        partitions.QueryAsync(new ParkedLetterQuery(AddressOf(stream, version)), cancellationToken);

    public ValueTask<bool> ApplyNotesAsync(PartitionId partition, CancellationToken cancellationToken) =>
        partitions.QueryAsync(new ParkedNotesQuery(partition, record.Name), cancellationToken);

    private static ParkedRecord? NoteOf(ParkedEvent parked, IEnumerable<ParkedRecord>? notes) =>
        notes?.FirstOrDefault(note => note.Stream == parked.Stream.Value && note.Version == parked.Version.Value);

    /// <returns>False if the record has no room.</returns>
    private async ValueTask<bool> TryReplayAsync(ParkedEvent parked, CancellationToken cancellationToken)
    {
        var before = await record.ReadAsync(cancellationToken).ConfigureAwait(false);
        var wanted = NoteOf(parked, before?.Parked);
        if (wanted is { IsReplaying: true })
            return true;
        if (wanted is null && before is { HasLetters: true }
            && await ReadCopyAsync(parked.Stream, parked.Version, cancellationToken).ConfigureAwait(false) is { } copy)
            wanted = ParkedRecord.Of(copy.Recorded, copy.Reason, copy.At); // the time tells this replay from an earlier one
        var hasRoom = true;
        await record.ChangeAsync(state =>
        {
            var note = NoteOf(parked, state?.Parked);
            if (state is null || wanted is null || (note is null && (!state.HasLetters || NoteOf(parked, state.Replayed) is not null)))
                return state;
            var next = state.With((note ?? wanted) with { IsReplaying = true });
            // A lone replay always fits, because replays empty a full record.
            hasRoom = note is not null || next.HasRoomForReplay() || !state.Parked.Any(one => one.IsReplaying);
            return hasRoom ? next : state;
        }, cancellationToken).ConfigureAwait(false);
        return hasRoom;
    }

    private LetterAddress AddressOf(StreamId stream, StreamVersion version) => new(partitions.Map.Of(stream), record.Name, stream, version);
}
