namespace Daybook.ZooKeeper.Recipes;

/// <summary>
/// A lock shared between processes. Each holder gets a higher fencing token (<see cref="ZooKeeperLease.Epoch"/>). Pass it to the protected
/// resource, which should reject lower tokens, because a paused process may still believe that it holds the lock.
/// </summary>
/// <param name="leases">The provider of the lease.</param>
/// <param name="name">The lock's name, which is also the name of its lease.</param>
public sealed class DistributedLock(ZooKeeperLeases leases, string name)
{
    /// <summary>Acquires the lock, waiting in call order. The lock is not reentrant. Dispose the returned lease to release it.</summary>
    /// <exception cref="ZooKeeperException">See <see cref="ZooKeeperLeases.AcquireAsync"/>.</exception>
    public Task<ZooKeeperLease> AcquireAsync(CancellationToken cancellationToken = default) =>
        leases.AcquireAsync(name, cancellationToken: cancellationToken);

    /// <summary>Tries to acquire the lock within a timeout.</summary>
    /// <param name="patience">The timeout, measured by the time provider in the session's options.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The lease, or null on timeout. An attempt that timed out does not block other callers.</returns>
    public async Task<ZooKeeperLease?> TryAcquireAsync(TimeSpan patience, CancellationToken cancellationToken = default)
    {
        using var late = new CancellationTokenSource(patience, leases.Sessions.Options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await AcquireAsync(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
