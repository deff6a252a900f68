using Daybook.Coordination;

namespace Daybook.Testing.Clusters;

/// <summary>A revocable lease of a simulation. Its holder's clock is slow by a tenth, and its messages may take seconds.</summary>
internal sealed class SimulatedReadLease(SimulatedLease held, SimulatedWorld world)
    : ReadLease(held, Duration / 0.9, held.Session.Process.Time)
{
    private static readonly TimeSpan s_usual = TimeSpan.FromMilliseconds(1);

    private readonly SimulatedLease _held = held;
    private Task _renewing = Task.CompletedTask;
    private long? _renewedAt;
    private int _beat;
    private bool _isRevoked;

    protected override long? RenewedAt => _renewedAt;

    private SimulatedProcess Holder => _held.Session.Process;

    private ClusterBug Bug => world.Settings.Bug;

    /// <summary>Asks the holder for a renewal, and takes the lease if none arrives. The holder learns of that at its next one, or
    /// after some seconds.</summary>
    /// <param name="challenger">The process that waits.</param>
    /// <param name="leases">Where the lease is held.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<bool> RevokeAsync(SimulatedSession challenger, SimulatedLeases leases, CancellationToken cancellationToken)
    {
        var beat = _beat;
        Holder.Queue(() => _ = RenewAsync());
        var wait = Bug == ClusterBug.HastyRevocation ? Duration / 10 : Duration;
        await challenger.Process.DelayAsync(wait, challenger.Process.Time, cancellationToken).ConfigureAwait(false);
        if (!challenger.Reaches || (beat != _beat && Bug != ClusterBug.IgnoredRenewal))
            return false;
        _isRevoked = true;
        leases.Release(_held);
        _ = NoticeAsync();
        return true;
    }

    protected override Task RenewAsync() => _renewing = _renewing.IsCompleted ? RoundAsync() : _renewing;

    private async Task RoundAsync()
    {
        var sentAt = Holder.Time.GetTimestamp();
        await TravelAsync().ConfigureAwait(false);
        if (!_held.Session.Reaches)
            return;
        var isHeld = !_isRevoked || Bug == ClusterBug.BlindRenewal;
        _beat++;
        await TravelAsync().ConfigureAwait(false);
        if (isHeld)
            _renewedAt = Bug == ClusterBug.LeaseFromReply ? Holder.Time.GetTimestamp() : sentAt;
        else
            _held.Lose();
    }

    private async Task NoticeAsync()
    {
        await Holder.DelayAsync(4 * Duration, Holder.Time).ConfigureAwait(false);
        _held.Lose();
    }

    private Task TravelAsync() =>
        Holder.DelayAsync(world.Faults.Happens(world.Faults.Delayed) ? 3 * Duration * world.Random.NextDouble() : s_usual, Holder.Time);
}
