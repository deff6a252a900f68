using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Appends the commands of another book with their ids, times and versions. It owns all partitions, and writes the records of a two-phase
/// commit in the order in which owners would. So wherever it is interrupted, each command is there as a whole or not at all.
/// The records are numbered in an era of their own, after all that the book has.
/// </summary>
/// <param name="book">The book, opened for writing.</param>
/// <param name="ledgerBytes">See <see cref="DaybookOptions.LedgerBytes"/>.</param>
/// <param name="time">Gives the records their time of writing.</param>
internal sealed class JournalImport(StoredBook book, long ledgerBytes, TimeProvider time) : IAsyncDisposable
{
    private const int MostBytesInFlight = 8 << 20;
    private const int MostEntriesInFlight = 1000;
    private const int MostUnended = 1000;

    private readonly OwnedParts _parts = new();
    private readonly List<ImportedJournal> _journals = [];
    private readonly Queue<(Task Durable, int Bytes)> _inFlight = [];
    private readonly List<TransactionId> _unended = [];
    private readonly ClosedTenants _tenants = new();
    private readonly Tombstones _tombstones = new();
    private readonly SequenceClock _clock = new(time: null, isSole: true);
    private ImportedJournal? _latest;
    private PartitionMap _map = new(1);
    private long _bytesInFlight;
    private long _number;

    /// <summary>Whether the commands get the mark of <see cref="CustomHeaders.AsHistory"/>.</summary>
    public bool AsHistory { get; init; }

    /// <summary>Whether the book has no stream.</summary>
    public bool IsEmpty =>
        _journals.TrueForAll(journal => !journal.State.Streams.IsPartial && journal.State.Streams.All.All(head => head.IsEmpty));

    /// <summary>Takes every journal over, and resolves the transactions that earlier owners left in doubt.</summary>
    public async ValueTask TakeOverAsync(bool hasPreviewNames, Scheduler scheduler, CancellationToken cancellationToken)
    {
        _map = await book.ReadMapAsync(cancellationToken).ConfigureAwait(false);
        await new TenantRecords(book.Coordinator).RefreshAsync(_tenants, cancellationToken).ConfigureAwait(false);
        await new TombstoneRecords(book.Coordinator).RefreshAsync(_tombstones, cancellationToken).ConfigureAwait(false);
        var shares = MemoryShares.Of(new DaybookOptions { Partitions = _map.Count }).For(_map.Count);
        var memory = new HeadMemory(shares, scheduler);
        for (var partition = new PartitionId(0); partition.Value < _map.Count; partition = new PartitionId(partition.Value + 1))
        {
            var lease = _parts.Own(await book.AcquireLeaseAsync(partition, cancellationToken).ConfigureAwait(false));
            var identity = new JournalIdentity(book.Id, _map.Count, partition)
            {
                PreviewNames = hasPreviewNames, Level = book.Level, Placement = _map.Rule,
            };
            var journal = _parts.Own(await new JournalTakeover(book.Ledgers, book.Coordinator, identity, scheduler)
                .RunAsync(lease, cancellationToken).ConfigureAwait(false));
            var heads = new HeadIndexer(new JournalHeads(journal), memory);
            var state = await new PartitionRecovery(commandWindow: 1024, static _ => { }, shares.DirtyHeads) { Spill = heads }
                .RunAsync(journal.Reader, journal.RecoveredNext, cancellationToken).ConfigureAwait(false);
            journal.Reader.Replayed.Clear();
            _journals.Add(_parts.Own(new ImportedJournal(partition, journal, state, heads, _clock)));
            _clock.MovePast(SequenceNumber.EndOf(journal.Manifest.Ceiling?.Era ?? SequenceNumber.First.Era));
        }
        await book.EndClaimPeriodAsync(cancellationToken).ConfigureAwait(false);
        foreach (var journal in _journals)
            await journal.ReserveAsync(cancellationToken).ConfigureAwait(false);
        await SettleAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Appends one command.</summary>
    /// <param name="events">All its events, as they were emitted. A single one with version 0 gets the next. It may also
    /// be one of the <see cref="Remains"/>.</param>
    /// <param name="coordinator">The partition that decided it; null if that is not known.</param>
    /// <param name="cancellationToken">Stops it between commands.</param>
    public async ValueTask AppendAsync(IReadOnlyList<RecordedEvent> events, PartitionId? coordinator, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (events.FirstOrDefault(recorded => _tenants.IsDeleted(recorded.Stream)) is { } refused)
            throw new DaybookException(ErrorCode.TenantDeleted,
                $"Tenant '{TenantScope.Of(refused.Stream).Tenant}' was deleted from this book, and its name cannot be used again. None " +
                "of its events were imported. Import them into another book.");
        if (events.FirstOrDefault(recorded => _tombstones.Has(recorded.Stream.Value)) is { } deleted)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{deleted.Stream}' was deleted from this book, and its key cannot be used again. Import the file into another book.");
        var branches = await DivideAsync(events, coordinator, cancellationToken).ConfigureAwait(false);
        foreach (var branch in branches)
            await JournalOf(branch).ResolveAsync(branch.Streams.Select(each => each[0].Stream), cancellationToken).ConfigureAwait(false);
        await ContinueInAsync(JournalOf(branches[0])).ConfigureAwait(false);
        if (events is [var remains] && Remains.Are(remains))
            JournalOf(branches[0]).Restore(branches[0], remains);
        else if (branches is [var only])
            JournalOf(only).Accept(only);
        else
            await CommitAsync(branches[0], branches[1..]).ConfigureAwait(false);
        foreach (var journal in branches.Select(JournalOf))
        {
            await SendIfFullAsync(journal).ConfigureAwait(false);
            if (journal.LedgerBytes < ledgerBytes && !journal.State.Streams.Changes.IsDue)
                continue;
            await FlushAsync().ConfigureAwait(false);
            if (journal.LedgerBytes < ledgerBytes)
                await journal.SpillAsync(cancellationToken).ConfigureAwait(false);
            else
                await journal.RollAsync(cancellationToken).ConfigureAwait(false);
        }
        if (_unended.Count >= MostUnended)
            await EndTransactionsAsync().ConfigureAwait(false);
    }

    /// <summary>Makes everything durable, and closes the ledgers.</summary>
    public async ValueTask CompleteAsync()
    {
        await EndTransactionsAsync().ConfigureAwait(false);
        await FlushAsync().ConfigureAwait(false);
        foreach (var journal in _journals)
            await journal.CloseAsync(CancellationToken.None).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_inFlight.Select(each => each.Durable)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _parts.DisposeAsync().ConfigureAwait(false);
    }

    private ImportedJournal JournalOf(ImportedBranch branch) => _journals[branch.Partition.Value];

    private async ValueTask<List<ImportedBranch>> DivideAsync(
        IReadOnlyList<RecordedEvent> events, PartitionId? coordinator, CancellationToken cancellationToken)
    {
        if (events is [{ Version.Value: 0 } next])
        {
            var journal = _journals[_map.Of(next.Stream).Value];
            await journal.ResolveAsync([next.Stream], cancellationToken).ConfigureAwait(false);
            events = [next with { Version = new StreamVersion(journal.State.Streams.GetOrAdd(next.Stream.Value).Version + 1) }];
        }
        var branches = ImportedBranch.WithRanks(ImportedBranch.Of(events, coordinator, _map, time.GetUtcNow()), events);
        return !AsHistory ? branches : branches.ConvertAll(
            branch => branch with { Header = branch.Header with { Options = CustomHeaders.AsHistory(branch.Header.Options) } });
    }

    /// <summary>No owner is left that could decide a transaction, so those without a decision are aborted (invariant T4).</summary>
    private async ValueTask SettleAsync(CancellationToken cancellationToken)
    {
        foreach (var journal in _journals)
        {
            foreach (var prepared in journal.State.Prepared.Values)
            {
                await journal.ResolveAsync(prepared.Writes.Select(write => write.Stream), cancellationToken).ConfigureAwait(false);
                journal.Resolve(prepared, _journals[prepared.Id.Coordinator.Value].State.Decided.ContainsKey(prepared.Id));
                await SendIfFullAsync(journal).ConfigureAwait(false);
            }
            _unended.AddRange(journal.State.Decided.Keys);
        }
    }

    private async ValueTask CommitAsync(ImportedBranch decided, List<ImportedBranch> participants)
    {
        var (coordinator, prepared) = (JournalOf(decided), new List<PreparedTransaction>());
        var id = new TransactionId(coordinator.Partition, coordinator.Epoch, ++_number);
        foreach (var branch in participants)
        {
            JournalOf(branch).Remember(branch);
            await SendIfFullAsync(JournalOf(branch)).ConfigureAwait(false);
            prepared.Add(JournalOf(branch).Prepare(id, branch));
            await SendAsync(JournalOf(branch)).ConfigureAwait(false);
        }
        await KeepOrderAsync().ConfigureAwait(false);
        coordinator.Decide(id, [.. participants.Select(branch => branch.Partition)], decided);
        await SendAsync(coordinator).ConfigureAwait(false);
        await KeepOrderAsync().ConfigureAwait(false);
        foreach (var (branch, transaction) in participants.Zip(prepared))
            JournalOf(branch).Resolve(transaction, isCommitted: true);
        _unended.Add(id);
    }

    /// <summary>A coordinator may forget a transaction only once its participants' commits are durable.</summary>
    private async ValueTask EndTransactionsAsync()
    {
        await FlushAsync().ConfigureAwait(false);
        foreach (var id in _unended)
        {
            _journals[id.Coordinator.Value].End(id);
            await SendIfFullAsync(_journals[id.Coordinator.Value]).ConfigureAwait(false);
        }
        _unended.Clear();
    }

    /// <summary>Sends the commands in their order. An interrupted import then leaves only the first ones in an ordered store, and the
    /// next run appends the rest after them.</summary>
    private ValueTask ContinueInAsync(ImportedJournal journal)
    {
        (var before, _latest) = (_latest, journal);
        return before is null || before == journal ? default : SendAsync(before);
    }

    /// <summary>Ensures that what is sent next cannot become durable without what was sent so far.</summary>
    private ValueTask KeepOrderAsync() => book.Ledgers.OrdersAcrossLedgers ? default : WaitAsync(entries: 0);

    private async ValueTask FlushAsync()
    {
        foreach (var journal in _journals)
            await SendAsync(journal).ConfigureAwait(false);
        await WaitAsync(entries: 0).ConfigureAwait(false);
    }

    private ValueTask SendIfFullAsync(ImportedJournal journal) => journal.IsFull ? SendAsync(journal) : default;

    private ValueTask SendAsync(ImportedJournal journal)
    {
        if (journal.Send() is not { } sent)
            return default;
        _inFlight.Enqueue(sent);
        _bytesInFlight += sent.Bytes;
        return WaitAsync(sent.Durable.IsFaulted ? 0 : MostEntriesInFlight); // an append that failed at once has no place in the order
    }

    private async ValueTask WaitAsync(int entries)
    {
        while (_inFlight.Count > entries || _bytesInFlight > MostBytesInFlight)
        {
            var (durable, bytes) = _inFlight.Dequeue();
            _bytesInFlight -= bytes;
            await durable.ConfigureAwait(false);
        }
    }
}
