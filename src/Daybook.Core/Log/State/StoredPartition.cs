using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>A partition as its next owner would find it: the confirmed part of its journal, replayed without taking it over.</summary>
internal sealed class StoredPartition : IStreamPlaces, IMilestones
{
    /// <summary>More than any book remembers, so that a command is found as long as its owner finds it.</summary>
    private const int MostCommands = 10_000_000;
    private const int FewestCommands = 1024;
    private const int MostAttempts = 5;

    private readonly JournalReader _journal;
    private readonly PartitionState _state;
    private readonly OpenHeads _heads;

    private StoredPartition(PartitionId id, JournalReader journal, PartitionState state, OpenHeads heads) =>
        (Id, _journal, _state, _heads, Reader) = (id, journal, state, heads, new EventStreamReader(id, journal) { Places = this });

    public PartitionId Id { get; }

    /// <summary>Reads and folds single streams.</summary>
    public EventStreamReader Reader { get; }

    public JournalReader Journal => _journal;

    /// <summary>The aggregates that count as empty, as they do for an owner; null to show all.</summary>
    public Tombstones? Tombstones { get; set; }

    public DeletionTime Deleted => field ??= new(_journal, TimeProvider.System.GetUtcNow());

    /// <summary>The transactions that it voted yes for and has not resolved, oldest first.</summary>
    public IReadOnlyCollection<PreparedTransaction> Prepared => _state.Prepared.Values;

    /// <summary>The transactions that it decided to commit and that some participant may not have resolved.</summary>
    public IReadOnlyCollection<TransactionId> Decided => _state.Decided.Keys;

    /// <returns>Null for a partition that never had an owner.</returns>
    public static ValueTask<StoredPartition?> ReplayAsync(
        ILedgerStore ledgers, ICoordinator coordinator, PartitionId id, CancellationToken cancellationToken) =>
        ReplayAsync(ledgers, coordinator, id, withCommands: true, cancellationToken);

    /// <summary>Only <see cref="OutcomeOfAsync"/> needs the commands, which can take much memory.</summary>
    public static ValueTask<StoredPartition?> ReplayAsync(
        ILedgerStore ledgers, ICoordinator coordinator, PartitionId id, bool withCommands, CancellationToken cancellationToken) =>
        ReplayAsync(new(ledgers, coordinator), id, withCommands ? MostCommands : FewestCommands, Scheduler.ThreadPool, cancellationToken);

    /// <summary>The same without commands, on the scheduler of a running process.</summary>
    public static ValueTask<StoredPartition?> ReplayStreamsAsync(
        StoredBook book, PartitionId id, Scheduler scheduler, CancellationToken cancellationToken) =>
        ReplayAsync(book, id, FewestCommands, scheduler, cancellationToken);

    private static async ValueTask<StoredPartition?> ReplayAsync(
        StoredBook book, PartitionId id, int commands, Scheduler scheduler, CancellationToken cancellationToken)
    {
        var (ledgers, coordinator) = book;
        var recovered = await RecoverAsync(book, id, commands, cancellationToken).ConfigureAwait(false);
        if (recovered is not var (journal, state))
            return null;
        var memory = HeadMemory.Default(scheduler);
        var heads = new OpenHeads(ledgers, () => journal.Manifest.Heads, memory)
        {
            Reload = ReloadAsync, Report = journal.ReportDamageAsync,
        };
        return new(id, journal, state, heads);

        async ValueTask ReloadAsync(CancellationToken token) => journal.Manifest =
            await new ManifestRecord(coordinator, BookKeys.Manifest(id)).ReadWholeAsync(token).ConfigureAwait(false) ?? journal.Manifest;
    }

    /// <summary>The streams that have events and whose names begin with a prefix, in the order of their names.</summary>
    public IAsyncEnumerable<NamedHead> StreamsAsync(string prefix, CancellationToken cancellationToken) =>
        _heads.ListAsync(_state.Streams, prefix, cancellationToken);

    /// <summary>The same for one tenant. It skips the ranges of the others.</summary>
    public IAsyncEnumerable<NamedHead> StreamsAsync(TenantScope scope, string prefix, CancellationToken cancellationToken) =>
        _heads.ListAsync(_state.Streams, prefix, last => TenantRange.After(scope, last), cancellationToken)
            .Where(stream => TenantScope.KeyOf(stream.Name).StartsWith(scope.Prefix, StringComparison.Ordinal));

    /// <summary>The tenants that have streams, each at least once.</summary>
    public IAsyncEnumerable<string> TenantsAsync(CancellationToken cancellationToken) =>
        _heads.ListAsync(_state.Streams, "", TenantScan.After, cancellationToken).Select(stream => TenantScan.TenantOf(stream, default))
            .OfType<string>();

    public async ValueTask<StreamView> ViewOfAsync(StreamId stream, CancellationToken cancellationToken)
    {
        if (Tombstones?.Has(stream.Value) == true)
            return StreamView.Empty;
        var replayed = _state.Streams.Find(stream.Value)?.Stored ?? default;
        var head = replayed.IsComplete || !_state.Streams.IsPartial ? replayed
            : replayed.Over(await _heads.FindAsync(stream.Value, cancellationToken).ConfigureAwait(false));
        return head.View with { Times = head.Times };
    }

    /// <summary>Its own replay notes no milestones, so a journal without runs has none.</summary>
    public async ValueTask<IReadOnlyList<Milestone>?> NearAsync(string stream, long time, CancellationToken cancellationToken) =>
        _journal.Manifest.Heads is null ? null
            : await _heads.ReadAsync(0, (runs, _, token) => runs.MilestonesAsync(stream, time, token), cancellationToken)
                .ConfigureAwait(false);

    public ValueTask KeepAsync(string stream, StreamSurvey survey, CancellationToken cancellationToken) => default;

    public async ValueTask<IReadOnlyList<(long Version, Location At)>> FindAsync(
        string stream, long from, long to, CancellationToken cancellationToken) => PlaceList.Between(
        await _heads.ReadAsync(0, (runs, _, token) => runs.PlacesAsync(stream, from, to, token), cancellationToken).ConfigureAwait(false),
        from, to);

    /// <summary>Null for a command that the partition does not remember.</summary>
    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId command, CancellationToken cancellationToken) =>
        (await FindAsync(command, cancellationToken).ConfigureAwait(false))?.Outcome;

    /// <summary>The same with the header of its record.</summary>
    public async ValueTask<FoundCommand?> FindAsync(CommandId command, CancellationToken cancellationToken)
    {
        if (_state.Commands.Find(command) is { } at
            && await _journal.FindLinkAsync(at.Ledger, cancellationToken).ConfigureAwait(false) is not null)
        {
            try
            {
                var (outcome, header) = await new RecordReader(_journal).ReadCommandAsync(Id, at, cancellationToken).ConfigureAwait(false);
                return new FoundCommand(outcome, header);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.TenantDeleted)
            {
                return null;
            }
        }
        var runs = CommandRuns.WithoutFilters(_journal);
        return await runs.FindAsync(_journal, Id, command, CommandIndex.AnyAge, ConcurrentLookups.OneAtATime(), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>A running owner may replace its recovery point or a ledger meanwhile. The replay then starts again, from the new manifest.
    /// </summary>
    private static async ValueTask<(JournalReader Journal, PartitionState State)?> RecoverAsync(
        StoredBook book, PartitionId id, int commands, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            if (await book.ReadJournalAsync(id, cancellationToken).ConfigureAwait(false) is not { Reader: var journal })
                return null;
            try
            {
                return (journal, await new PartitionRecovery(commands, warning => throw warning)
                    .RunAsync(journal, new JournalOffset(long.MaxValue), cancellationToken).ConfigureAwait(false));
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger && attempt < MostAttempts)
            {
                // A ledger that is really lost fails every attempt.
            }
        }
    }
}
