namespace Daybook.Core.Partition;

/// <summary>What an owner's turns publish about its machine, for other threads to read.</summary>
internal sealed class OwnerGauges(TimeProvider time)
{
    private long _turnStarted;
    private long _inDoubtSince;
    private long _commands;
    private long _crossing;
    private volatile int _lockWaits;
    private volatile bool _waitsForPeers;

    /// <summary>The timestamp at which the running turn started; 0 between turns.</summary>
    public long TurnStarted
    {
        get => Volatile.Read(ref _turnStarted);
        set => Volatile.Write(ref _turnStarted, value);
    }

    /// <summary>How long the running turn has taken so far; zero between turns.</summary>
    public TimeSpan InTurnFor => TurnStarted is var started and not 0 ? time.GetElapsedTime(started) : TimeSpan.Zero;

    /// <summary>How long the oldest transaction that is prepared here has been waiting for its decision; zero when none is (T11).</summary>
    public TimeSpan InDoubtFor => Volatile.Read(ref _inDoubtSince) is var since and not 0
        ? TimeSpan.FromTicks(Math.Max(1, time.GetUtcNow().UtcTicks - since))
        : TimeSpan.Zero;

    /// <summary>How many requests waited for a stream at the end of the last turn.</summary>
    public int LockWaits => _lockWaits;

    /// <summary>The commands that were recorded until the end of the last turn.</summary>
    public CommandCounts Commands => new(Volatile.Read(ref _commands), Volatile.Read(ref _crossing));

    /// <summary>Whether a transaction was in flight at the end of the last turn.</summary>
    public bool WaitsForPeers => _waitsForPeers;

    /// <summary>False when no transaction is in flight here, and no turn is running that could begin one.</summary>
    public bool MayWaitForPeers => TurnStarted != 0 || _waitsForPeers;

    /// <summary>Called at the end of a turn.</summary>
    public void Publish(PartitionMachine machine)
    {
        (_waitsForPeers, _lockWaits) = (machine.NeedsTicks, machine.LockWaits);
        Volatile.Write(ref _inDoubtSince, machine.InDoubtSince);
        Volatile.Write(ref _commands, machine.Commands.All);
        Volatile.Write(ref _crossing, machine.Commands.Crossing);
    }
}
