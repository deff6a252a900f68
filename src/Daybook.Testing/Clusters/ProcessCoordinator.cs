using Daybook.Coordination;

namespace Daybook.Testing.Clusters;

/// <summary>The coordinator of a simulation as one of its processes sees it.</summary>
internal sealed class ProcessCoordinator(
    ICoordinator records, SimulatedLeases leases, SimulatedSession session, Func<string, ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> tamper)
    : ICoordinator
{
    /// <summary>Makes a lease revocable; null if the simulation has only ordinary ones.</summary>
    public Func<SimulatedLease, SimulatedReadLease>? MakeRevocable { get; init; }

    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        ReachAsync(() => records.ReadAsync(key, cancellationToken), cancellationToken);

    public ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default) =>
        ReachAsync(() => ForWrite().CreateAsync(key, value, cancellationToken), cancellationToken);

    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
        ReachAsync(() => ForWrite().UpdateAsync(key, tamper(key, value), expectedVersion, cancellationToken), cancellationToken);

    public async ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default)
    {
        await ReachAsync(cancellationToken).ConfigureAwait(false);
        await session.Link.ForWrite()
            .CallAsync(session.Process, () => records.DeleteAsync(key, expectedVersion, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        ReachAsync(() => records.ListAsync(prefix, cancellationToken), cancellationToken);

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        AcquireAsync(name, null, cancellationToken);

    public ValueTask<ILease> AcquireRevocableAsync(string name, CancellationToken cancellationToken = default) =>
        AcquireAsync(name, MakeRevocable, cancellationToken);

    public async ValueTask<bool> RevokeAsync(IReadOnlyList<string> names, CancellationToken cancellationToken = default)
    {
        await ReachAsync(cancellationToken).ConfigureAwait(false);
        var results = await Task.WhenAll(names.Select(leases.HolderOf).OfType<SimulatedLease>()
            .Select(held => held.Revocable?.RevokeAsync(session, leases, cancellationToken) ?? Task.FromResult(false)))
            .ConfigureAwait(false);
        return !results.Contains(false);
    }

    private async ValueTask<ILease> AcquireAsync(
        string name, Func<SimulatedLease, SimulatedReadLease>? makeRevocable, CancellationToken cancellationToken)
    {
        await ReachAsync(cancellationToken).ConfigureAwait(false);
        await session.Link.ForWrite().PassAsync(LinkFault.Both, session.Process, cancellationToken).ConfigureAwait(false);
        return await leases.AcquireAsync(session, name, makeRevocable, cancellationToken).ConfigureAwait(false);
    }

    private ICoordinator ForWrite()
    {
        _ = session.Link.ForWrite();
        return records;
    }

    private async ValueTask<T> ReachAsync<T>(Func<ValueTask<T>> call, CancellationToken cancellationToken)
    {
        await ReachAsync(cancellationToken).ConfigureAwait(false);
        return await session.Link.CallAsync(session.Process, call, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits while the process is cut off.</summary>
    private async ValueTask ReachAsync(CancellationToken cancellationToken)
    {
        await session.Process.YieldAsync().ConfigureAwait(false);
        while (session.IsCut)
            await session.Process.DelayAsync(session.CutUntil - session.Clock.GetUtcNow(), session.Process.Time,
                cancellationToken).ConfigureAwait(false);
    }
}
