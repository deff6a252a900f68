using Daybook.Coordination;

namespace Daybook.Testing.Clusters;

/// <summary>A lease as its holder sees it.</summary>
internal sealed class SimulatedLease(SimulatedSession session, string name, Epoch epoch, SimulatedLeases leases) : ILease
{
    private readonly CancellationTokenSource _lost = new();

    public SimulatedSession Session => session;

    public string Name => name;

    public Epoch Epoch => epoch;

    /// <summary>The session it belongs to has expired: a renewal does not bring it back.</summary>
    public bool IsDead { get; set; }

    /// <summary>What its holder uses if it is revocable; otherwise null.</summary>
    public SimulatedReadLease? Revocable { get; set; }

    public bool IsValid => session.TrustsDeadLeases || (!IsDead && !_lost.IsCancellationRequested && session.IsValid);

    public CancellationToken Lost => _lost.Token;

    /// <summary>The holder learns of it.</summary>
    public void Lose() => _lost.Cancel();

    public ValueTask DisposeAsync()
    {
        Lose();
        leases.Release(this);
        return ValueTask.CompletedTask;
    }
}
