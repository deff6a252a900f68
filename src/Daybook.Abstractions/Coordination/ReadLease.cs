using Daybook.Scheduling;

namespace Daybook.Coordination;

/// <summary>
/// A revocable lease: valid only for a short time after the start of a renewal that found it unchallenged (invariant F4). Whoever revokes
/// it waits that long first. See docs/design/ownership.md#quick-takeover.
/// </summary>
/// <param name="held">The lease of the session.</param>
/// <param name="duration">How long a challenger waits.</param>
/// <param name="time">The holder's clock.</param>
internal abstract class ReadLease(ILease held, TimeSpan duration, TimeProvider time) : ILease
{
    /// <summary>Longer than a second, so that writes which a busy process makes once a second anyway keep the lease valid.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(1.5);

    /// <summary>A tenth is left for clocks that run at different rates.</summary>
    private readonly TimeSpan _validFor = duration * 0.9;

    private readonly TimeSpan _renewedAfter = duration * 0.75;

    public string Name => held.Name;

    public Epoch Epoch => held.Epoch;

    public bool IsValid => Age < _validFor && held.IsValid;

    public bool IsSessionAlive => held.IsValid;

    public CancellationToken Lost => held.Lost;

    /// <summary>The timestamp at which the last successful renewal was sent; null if it may not be relied on.</summary>
    protected abstract long? RenewedAt { get; }

    private TimeSpan Age => RenewedAt is { } at ? time.GetElapsedTime(at) : TimeSpan.MaxValue;

    /// <summary>It renews ahead of time, so that a lease in steady use never lapses.</summary>
    [Unsupervised("The next call repeats a renewal that has failed.")]
    public ValueTask<bool> ConfirmAsync()
    {
        var age = Age;
        if (age >= _validFor)
            return RenewLapsedAsync();
        if (age >= _renewedAfter)
            _ = RenewAsync();
        return new(held.IsValid);
    }

    public ValueTask DisposeAsync() => held.DisposeAsync();

    /// <summary>Starts a renewal, or joins the one in flight, and waits until it has succeeded or failed. Never throws.</summary>
    protected abstract Task RenewAsync();

    /// <summary>The first renewal may have begun before a pause of this process.</summary>
    private async ValueTask<bool> RenewLapsedAsync()
    {
        for (var attempt = 0; attempt < 2 && held.IsValid && !IsValid; attempt++)
            await Task.WhenAny(RenewAsync()).ConfigureAwait(false); // several direct waiters would leave the scheduler
        return IsValid;
    }
}
