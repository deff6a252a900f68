using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Lets an owner finish its transactions before it stops. A client has its answer as soon as the decision is durable, and the participants
/// record the commit only afterwards. If they stopped in between, the stored book would lack their events until it is opened again.
/// </summary>
/// <param name="services">The scheduler and the clock.</param>
internal sealed class TransactionDrain(PartitionServices services)
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(2);

    private volatile Promise<bool>? _drained;

    public bool HasBegun => _drained is not null;

    /// <summary>Whether the drain has begun, and an input could start another transaction or write a claim.</summary>
    public bool Refuses(PartitionInput input) => HasBegun && input is WriteRequest or MomentRequest or LockMessage or ClaimRequest;

    /// <summary>Called at the end of each turn, after its messages were sent.</summary>
    public void EndTurn(PartitionMachine machine)
    {
        if (_drained is { } drained && machine.IsSettled)
            drained.TrySetResult(true);
    }

    /// <summary>Begins the drain, and waits until it is complete, the ownership has ended, or the time is up.</summary>
    public async Task RunAsync(PartitionOwner owner)
    {
        var drained = _drained = new Promise<bool>(services.Scheduler);
        owner.Post(new Tick());
        // The stopped clock of a test must not keep its book from closing.
        var time = services.Scheduler.RunningClock(services.Time);
        await Task.WhenAny(drained.Task, services.Scheduler.DelayAsync(s_longest, time, owner.Ended)).ConfigureAwait(false);
    }
}
