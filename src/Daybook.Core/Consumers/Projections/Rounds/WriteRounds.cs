using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Makes the runners of a host write at the same moments, so that their sink can put the batches into one transaction. A round opens with
/// its first batch, and closes as soon as no other runner is about to bring one. Safe for many threads.
/// </summary>
internal sealed class WriteRounds
{
    /// <summary>How long the stored checkpoint may lag behind records that a projection has no use for.</summary>
    private static readonly TimeSpan s_flushInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly List<(RoundMember Member, PartitionId Partition, bool EndsInBranch)> _entered = [];
    private readonly TimeSpan _longest;
    private readonly Scheduler _scheduler;
    private readonly TimeProvider _time;
    private readonly Signal _changed;
    private readonly Signal _closing;
    private volatile RoundMember[] _members = [];
    private long _closed;
    private long _waitsExpectedUntil;

    internal WriteRounds(TimeSpan interval, Scheduler scheduler, TimeProvider time)
    {
        // A test that stops the book's clock must still see its read models change.
        _time = scheduler.RunningClock(time);
        (_longest, _scheduler, _changed, _closing) = (interval / 2, scheduler, new Signal(scheduler), new Signal(scheduler));
        Reads = new Beat(interval, scheduler, _time, WakeAll);
        Flushes = new Beat(s_flushInterval, scheduler, _time, WakeAll);
        Load = new JournalLoad(Reads);
        Expected = new ExpectedWaits(scheduler, _time);
    }

    /// <summary>When runners read while the journals are busy.</summary>
    public Beat Reads { get; }

    /// <summary>When runners store the checkpoints of records that they have passed over.</summary>
    public Beat Flushes { get; }

    public JournalLoad Load { get; }

    public ExpectedWaits Expected { get; }

    /// <summary>How many rounds have closed. Of two readings, a greater one was taken later.</summary>
    public long Closed => Volatile.Read(ref _closed);

    public void Add(RoundMember member)
    {
        lock (_lock)
            _members = [.. _members, member];
    }

    public void Remove(RoundMember member)
    {
        lock (_lock)
            _members = Array.FindAll(_members, other => other != member);
        Changed();
    }

    /// <summary>Call it when a member is no longer expected, or somebody has begun to wait for it.</summary>
    public void Changed() => _changed.Raise();

    /// <summary>A caller has begun to wait, so the next transactions are likely to be waited for too.</summary>
    public void NoteWait() => Volatile.Write(ref _waitsExpectedUntil, Reads.Periods + 2);

    /// <summary>Lets more waiters arrive before a member reads, unless a round is open already.</summary>
    public Task GatherAsync()
    {
        lock (_lock)
            return _entered.Count == 0 ? Expected.HoldAsync() : Task.CompletedTask;
    }

    /// <summary>Adds a batch to the open round, or opens one.</summary>
    /// <returns>Completes when the round has closed.</returns>
    [Unsupervised("The runners of the round wait for it to close.")]
    public Task EnterAsync(RoundMember member, ProjectionBatch batch, CancellationToken cancellationToken)
    {
        long round;
        bool opens;
        lock (_lock)
        {
            (round, opens) = (_closed + 1, _entered.Count == 0);
            _entered.Add((member, batch.Partition, batch.Events is [.., { Recorded.Metadata.Size.IsBranch: true }]));
        }
        if (opens)
            _ = CloseAsync();
        return _closing.WaitForAsync(() => Closed >= round, cancellationToken).AsTask();
    }

    private async Task CloseAsync()
    {
        Expected.Release();
        using var late = new CancellationTokenSource(_longest, _time);
        await _scheduler.YieldAsync().ConfigureAwait(false);
        await _changed.WaitForAsync(IsComplete, late.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _entered.Clear();
            Expected.RoundClosed();
            Volatile.Write(ref _closed, _closed + 1);
        }
        _closing.Raise();
    }

    private bool IsComplete()
    {
        RoundMember[] missing;
        long round;
        lock (_lock)
        {
            if (!_entered.Exists(static entry => entry.Member.IsWanted))
                return !AwaitsBranch() && !Array.Exists(_members, static member => member.IsExpected);
            (round, missing) = (_closed + 1, Array.FindAll(_members, IsMissing));
        }
        foreach (var member in missing)
            member.Call(round);
        return missing.Length == 0;
    }

    /// <summary>A caller that waits for one partition of a read model is about to wait for the others of its transaction. So the round
    /// takes all that this read model can read now, and all that other callers wait for.</summary>
    private bool IsMissing(RoundMember member) => member.HasUnread && (member.IsWanted || (!member.HasAnswered(_closed + 1)
        && _entered.Exists(entry => entry.Member.Writer == member.Writer && entry.Member.IsWanted)));

    /// <summary>The other partitions of a transaction show its events one commit of the journal later than the first.</summary>
    private bool AwaitsBranch() =>
        _entered.TrueForAll(entry => entry.Partition == _entered[0].Partition) && _entered.Exists(static entry => entry.EndsInBranch)
        && (!Load.IsBusy || Reads.Periods < Volatile.Read(ref _waitsExpectedUntil));

    private void WakeAll()
    {
        foreach (var member in _members)
            member.Wake();
    }
}
