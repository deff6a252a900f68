using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>
/// Merges the journals of a book into whole transactions, with each stream in order: first the records that re-partitioning placed, then
/// those that owners wrote. It does no I/O. Its driver adds the batches that it <see cref="Wants"/>, and a census when it asks for one.
/// </summary>
internal sealed class TransactionMerge
{
    private readonly MergeLane[] _lanes;
    private readonly bool[] _isAwaited;
    private readonly MergeOutput _output;
    private readonly MergeRules _rules;
    private readonly CommitMerge _commits;
    private readonly bool _isEndless;
    private readonly bool _mayLackRecords;
    private CopyMerge? _copies;

    /// <param name="from">Where it starts.</param>
    /// <param name="extents">The journals at that time, by partition.</param>
    /// <param name="isEndless">Whether it goes on after their ends.</param>
    /// <param name="rules">The view; null for whole commands.</param>
    public TransactionMerge(TransactionPosition from, IReadOnlyList<JournalExtent> extents, bool isEndless, MergeRules? rules = null)
    {
        (_output, _isEndless, _isAwaited) = (new MergeOutput(from), isEndless, new bool[extents.Count]);
        _lanes = [.. extents.Select((extent, i) => new MergeLane(new PartitionId(i), extent, from, _output))];
        Order = new MergeOrder(_lanes, _rules = rules ?? MergeRules.ByCommand);
        _commits = new CommitMerge(_lanes, _output, Order, _rules);
        _mayLackRecords = _commits.IsSparse || extents.Any(extent => extent.Start.Value > 0);
        IsInCopies = !_rules.IsByRecord && Array.Exists(_lanes, lane => lane.Cursor < lane.Extent.CopiedEnd);
    }

    /// <summary>The limit of the <see cref="CopyMerge"/>.</summary>
    public int MostHeldCopies { get; init; } = 100_000;

    public IReadOnlyList<MergeLane> Lanes => _lanes;

    public MergeOutput Output => _output;

    public MergeOrder Order { get; }

    /// <summary>Whether records that re-partitioning placed are left.</summary>
    public bool IsInCopies { get; private set; }

    /// <summary>Whether it is not endless, and has passed all that the journals had when it started.</summary>
    public bool HasEnded => !_isEndless && !IsInCopies && Array.TrueForAll(_lanes, lane => lane.Cursor >= lane.Extent.End);

    /// <summary>Whether it can go on only with a census of the branches that its position does not cover: those before the end of the
    /// copies while it <see cref="IsInCopies"/>, and otherwise those before the present ends.</summary>
    public bool NeedsCensus { get; private set; }

    /// <summary>Whether a lane's next batch should be read.</summary>
    public bool Wants(MergeLane lane) =>
        lane.HasRoom && (_isEndless || lane.HasUnread || (lane.Head is null && _isAwaited[lane.Partition.Value]));

    public void Add(BranchCensus census)
    {
        NeedsCensus = false;
        if (IsInCopies)
            _copies = new CopyMerge(_lanes, _output, census, MostHeldCopies, _rules);
        else
            _commits.Add(census);
    }

    /// <summary>Takes records until it needs input, or the output has enough units.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: journals wait for each other.</exception>
    public void Advance(int maxUnits)
    {
        Order.Reset();
        if (IsInCopies)
        {
            _copies?.Advance(maxUnits);
            (NeedsCensus, IsInCopies) = (_copies is null, _copies is not { IsDone: true });
        }
        if (IsInCopies)
            return;
        _commits.Advance(maxUnits);
        NeedsCensus = _commits.IsUnsure;
        if (_output.Units < maxUnits && !NeedsCensus && Order.Awaited is null)
            ExamineWaits();
    }

    /// <summary>The transactions that cannot be delivered until a partition has more to read.</summary>
    public IEnumerable<MergeWait> Waits()
    {
        if (Order.Awaited is { } quiet)
            yield return new MergeWait(default, quiet.Partition, IsInDoubt: false) { Pending = (Order.Pending, quiet.Read) };
        foreach (var lane in IsInCopies || _rules.IsByRecord ? [] : _lanes)
        {
            if (_commits.AwaitedBy(lane) is { Head: null } awaited)
                yield return new MergeWait(lane.Head!.Transaction, awaited.Partition, IsInDoubt: false);
            else if (_commits.OldestIn(lane)?.Transaction is { } open && _lanes[open.Coordinator.Value].Head is null)
                yield return new MergeWait(open, open.Coordinator, IsInDoubt: true);
        }
    }

    /// <summary>A record that was truncated never comes. That shows when all that the journals had at the start is read or blocked.
    /// </summary>
    private void ExamineWaits()
    {
        Array.Clear(_isAwaited);
        var (blocked, isReading, isFed, isUnsure) = (default(MergeLane), false, false, false);
        foreach (var lane in _lanes)
        {
            isReading |= lane.Head is null && lane.Read < lane.Extent.End;
            if (_commits.AwaitedBy(lane) is not { } awaited)
                continue;
            (_isAwaited[awaited.Partition.Value], isFed) = (true, isFed || awaited.Head is null);
            (blocked, isUnsure) = (lane, isUnsure || (_mayLackRecords && _commits.MayWaitInVain(lane)));
        }
        if (blocked is null || isReading)
            return;
        NeedsCensus = isUnsure;
        if (!isUnsure && !isFed)
            throw new DaybookException(ErrorCode.Corrupted,
                $"Transaction {blocked.Head!.Transaction} at {blocked.Head.Position} cannot be read as a whole: the journals are waiting " +
                "for each other. Run 'daybook doctor'. The events can still be read one by one.");
    }
}

/// <summary>Why a transaction is not delivered yet.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Partition">The partition whose record is missing.</param>
/// <param name="IsInDoubt">True if it is only known to be prepared. Otherwise it is committed, and holds up the records after it.</param>
internal readonly record struct MergeWait(TransactionId Transaction, PartitionId Partition, bool IsInDoubt)
{
    /// <summary>Instead of a transaction: the record that the partition may still precede, and how far it was read.</summary>
    public (SequenceNumber Place, JournalOffset Read)? Pending { get; init; }
}
