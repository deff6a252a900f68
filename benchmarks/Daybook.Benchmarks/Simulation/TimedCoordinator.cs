using Daybook.Coordination;
using Daybook.Memory;

namespace Daybook.Benchmarks.Simulation;

/// <summary>A coordinator as one process sees it. Each request takes as long as a ledger write, however many are in flight.</summary>
internal sealed class TimedCoordinator(MemoryCoordinator records, TimedProcess process, Traffic traffic) : ICoordinator
{
    private readonly List<ILease> _leases = [];
    private bool _hasExpired;

    /// <summary>Gets the key of each record that is created, updated or deleted.</summary>
    public Action<string>? OnWrite { get; init; }

    public async ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
    {
        await RoundTripAsync();
        return await records.ReadAsync(key, cancellationToken);
    }

    public async ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default)
    {
        OnWrite?.Invoke(key);
        await RoundTripAsync();
        return await records.CreateAsync(key, value, cancellationToken);
    }

    public async ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default)
    {
        OnWrite?.Invoke(key);
        await RoundTripAsync();
        return await records.UpdateAsync(key, value, expectedVersion, cancellationToken);
    }

    public async ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default)
    {
        OnWrite?.Invoke(key);
        await RoundTripAsync();
        await records.DeleteAsync(key, expectedVersion, cancellationToken);
    }

    public async ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default)
    {
        await RoundTripAsync();
        return await records.ListAsync(prefix, cancellationToken);
    }

    public async ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default)
    {
        await RoundTripAsync();
        var lease = await records.AcquireAsync(name, cancellationToken);
        _leases.Add(lease);
        if (_hasExpired) // the process was waiting for it when it died
            ExpireSession();
        return lease;
    }

    /// <summary>Frees the leases of the process, as the end of its session does.</summary>
    public void ExpireSession()
    {
        _hasExpired = true;
        foreach (var lease in _leases.Where(lease => lease.IsValid))
            records.Expire(lease.Name, tellHolder: false);
    }

    private Task RoundTripAsync()
    {
        traffic.MetadataRequests++;
        process.NoteStoreCall();
        return process.DelayAsync(process.About(TimedLedgers.WriteTime), process.Time);
    }
}
