using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>A partition as its next owner would find it: the confirmed part of its journal, replayed without taking it over.</summary>
internal sealed class StoredPartition
{
    /// <summary>More than any book remembers, so that a command is found as long as its owner finds it.</summary>
    private const int MostCommands = 10_000_000;

    private readonly JournalReader _journal;
    private readonly PartitionState _state;

    private StoredPartition(PartitionId id, JournalReader journal, PartitionState state) =>
        (Id, _journal, _state, Reader) = (id, journal, state, new EventStreamReader(id, journal));

    public PartitionId Id { get; }

    /// <summary>Reads and folds single streams.</summary>
    public EventStreamReader Reader { get; }

    /// <summary>The transactions that it voted yes for and has not resolved, oldest first.</summary>
    public IReadOnlyCollection<PreparedTransaction> Prepared => _state.Prepared.Values;

    /// <summary>The transactions that it decided to commit and that some participant may not have resolved.</summary>
    public IReadOnlyCollection<TransactionId> Decided => _state.Decided.Keys;

    /// <returns>Null for a partition that never had an owner.</returns>
    public static async ValueTask<StoredPartition?> ReplayAsync(
        ILedgerStore ledgers, ICoordinator coordinator, PartitionId id, CancellationToken cancellationToken)
    {
        if (await new StoredBook(ledgers, coordinator).ReadJournalAsync(id, cancellationToken).ConfigureAwait(false)
            is not { Reader: var journal })
            return null;
        var recovery = new PartitionRecovery(MostCommands, warning => throw warning);
        return new StoredPartition(id, journal,
            await recovery.RunAsync(journal, new JournalOffset(long.MaxValue), cancellationToken).ConfigureAwait(false));
    }

    /// <summary>The streams that have events and whose names begin with a prefix.</summary>
    public IEnumerable<(string Name, long Version)> Streams(string prefix) => _state.Streams.All
        .Where(head => head.Version > 0 && head.Name.StartsWith(prefix, StringComparison.Ordinal))
        .Select(head => (head.Name, head.Version));

    /// <summary>Null for a stream without events.</summary>
    public StreamView? ViewOf(StreamId stream) => _state.Streams.Find(stream.Value) is { Version: > 0 } head
        ? new StreamView(head.Version, head.Last, head.Snapshot, head.SnapshotVersion, null)
        : null;

    public long VersionOf(StreamId stream) => ViewOf(stream)?.Version ?? 0;

    /// <summary>A stream's events from a version on, oldest first.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadAsync(StreamId stream, long from, CancellationToken cancellationToken) =>
        Reader.ForwardsAsync(stream.Value, ViewOf(stream) ?? StreamView.Empty, from, cancellationToken);

    /// <summary>A stream's events, newest first.</summary>
    public IAsyncEnumerable<RecordedEvent> ReadBackwardsAsync(StreamId stream, CancellationToken cancellationToken) =>
        Reader.BackwardsAsync(stream.Value, ViewOf(stream) ?? StreamView.Empty, long.MaxValue, cancellationToken);

    /// <summary>Null for a command that the partition does not remember.</summary>
    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId command, CancellationToken cancellationToken)
    {
        if (_state.Commands.Find(command) is { } at
            && await _journal.FindLinkAsync(at.Ledger, cancellationToken).ConfigureAwait(false) is not null)
            return (await new RecordReader(_journal).ReadCommandAsync(Id, at, cancellationToken).ConfigureAwait(false)).Outcome;
        var runs = CommandRuns.WithoutFilters(_journal);
        return (await runs.FindAsync(_journal, Id, command, CommandIndex.AnyAge, cancellationToken).ConfigureAwait(false))?.Outcome;
    }
}
