using Daybook.Coordination;
using Daybook.Postgres.Watching;
using Daybook.Scheduling;

namespace Daybook.Postgres.Coordination;

/// <summary>
/// A lease that is valid for a time after each acknowledged renewal was sent (invariant F4). Past that time it is suspended, until a
/// renewal shows whether another process has taken it.
/// </summary>
internal sealed class PostgresLease(string name, Epoch epoch, PostgresOptions options, Func<PostgresLease, Task> release) : ILease
{
    // A tenth is left for clocks that run at different rates.
    private readonly long _validFor = (long)(options.LeaseTime.TotalSeconds * 0.9 * options.Time.TimestampFrequency);
    private readonly CancellationTokenSource _lost = new();
    private long _validUntil = long.MinValue;

    /// <summary>The timestamp at which its last renewal was sent.</summary>
    internal long RenewedAt => Volatile.Read(ref _validUntil) - _validFor;

    /// <summary>What its holder gets if it is revocable; otherwise null.</summary>
    internal ILease? Revocable { get; private set; }

    public string Name => name;

    public Epoch Epoch => epoch;

    public bool IsValid => options.Time.GetTimestamp() < Volatile.Read(ref _validUntil) && !_lost.IsCancellationRequested;

    public CancellationToken Lost => _lost.Token;

    /// <param name="sentAt">The timestamp at which the renewal was sent.</param>
    internal void Renewed(long sentAt) => Volatile.Write(ref _validUntil, sentAt + _validFor);

    /// <summary>Sets <see cref="Revocable"/>.</summary>
    /// <param name="renew">Waits for a round of the session.</param>
    internal PostgresLease MakeRevocable(Func<Task> renew)
    {
        Revocable = new Short(this, options, renew);
        return this;
    }

    /// <summary>The lease is invalid when this returns. The callbacks of <see cref="Lost"/> run in the background.</summary>
    [Unsupervised("It only tells the holder of the lease.")]
    internal void Lose() => _ = LoseAsync();

    public async ValueTask DisposeAsync()
    {
        Lose();
        await release(this).ConfigureAwait(false);
    }

    private async Task LoseAsync() => await options.Scheduler.CancelAsync(_lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private sealed class Short(PostgresLease held, PostgresOptions options, Func<Task> renew)
        : ReadLease(held, RevocationTime.For(options.LeaseTime), options.Time)
    {
        private readonly PostgresLease _held = held;

        protected override long? RenewedAt => _held.RenewedAt;

        protected override Task RenewAsync() => renew();
    }
}
