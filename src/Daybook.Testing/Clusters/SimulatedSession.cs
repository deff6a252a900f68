using Daybook.Testing.Simulation;

namespace Daybook.Testing.Clusters;

/// <summary>
/// The session of a process with the coordinator, renewed every second. The process trusts its leases until 3 s after the last renewal, by
/// its own clock; the coordinator gives them to others after 4 s (invariant F4).
/// </summary>
internal sealed class SimulatedSession
{
    private static readonly TimeSpan s_renewed = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_trusted = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_kept = TimeSpan.FromSeconds(4);

    private readonly SimulatedProcess _process;
    private readonly List<SimulatedLease> _leases = [];
    private readonly ITimer _renewing;
    private readonly int _stretch;
    private DateTimeOffset _trustedUntil;
    private DateTimeOffset _keptUntil;
    private bool _isSilent;

    /// <param name="process">Its process.</param>
    /// <param name="cluster">Has the time of the cluster.</param>
    /// <param name="stretch">How many times longer it lasts after a renewal.</param>
    public SimulatedSession(SimulatedProcess process, SimulatedScheduler cluster, int stretch = 1)
    {
        _stretch = stretch;
        (_process, Clock) = (process, cluster.Time);
        Extend();
        _renewing = process.Time.CreateTimer(_ => Renew(), null, s_renewed, s_renewed);
    }

    /// <summary>The time of the cluster.</summary>
    public TimeProvider Clock { get; }

    public SimulatedProcess Process => _process;

    /// <summary>The way to the coordinator. No renewal succeeds while it has a fault.</summary>
    public SimulatedLink Link { get; init; } = new();

    /// <summary>Until then the process does not reach the coordinator.</summary>
    public DateTimeOffset CutUntil { get; set; }

    /// <summary>Seeded bug: the process trusts its leases for ever.</summary>
    public bool TrustsDeadLeases { get; init; }

    /// <summary>Whether the process may trust its leases.</summary>
    public bool IsValid => TrustsDeadLeases || Clock.GetUtcNow() < _trustedUntil;

    /// <summary>Whether the coordinator has given the session up.</summary>
    public bool HasExpired => Clock.GetUtcNow() >= _keptUntil;

    public bool IsCut => Clock.GetUtcNow() < CutUntil;

    /// <summary>Whether a write gets to the coordinator now.</summary>
    public bool Reaches => !IsCut && Link is { Fault: LinkFault.None, RefusesWrites: false };

    public void Add(SimulatedLease lease) => _leases.Add(lease);

    public void Remove(SimulatedLease lease) => _leases.Remove(lease);

    /// <summary>The process learns that its leases are lost. They may be kept for it a while longer.</summary>
    public void LoseAll()
    {
        foreach (var lease in _leases.ToArray())
            Lose(lease);
    }

    /// <summary>
    /// The session expires now. Until the process reaches the coordinator again, it sees only that its leases are not valid, and so
    /// continues as an owner.
    /// </summary>
    public void ExpireUnnoticed(TimeSpan duration)
    {
        var now = Clock.GetUtcNow();
        _trustedUntil = now;
        _keptUntil = now;
        _isSilent = true;
        CutUntil = now + duration;
    }

    /// <summary>The process learns that a lease is lost.</summary>
    public void Lose(SimulatedLease lease)
    {
        lease.IsDead = true;
        if (!TrustsDeadLeases && !_isSilent)
            _process.Queue(lease.Lose);
    }

    /// <summary>The process has ended in order.</summary>
    public void Close() => _renewing.Dispose();

    private void Renew()
    {
        _isSilent &= IsCut;
        if (HasExpired || !IsValid)
            LoseAll();
        if (Reaches)
            Extend();
    }

    private void Extend()
    {
        _trustedUntil = Clock.GetUtcNow() + (_stretch * s_trusted);
        _keptUntil = Clock.GetUtcNow() + (_stretch * s_kept);
    }
}
