using Daybook.Coordination;
using Daybook.Memory;

namespace Daybook.Core.Tests.Engine;

/// <summary>Gives out leases that can lose their certainty and win it back, as one does while its session has no server.</summary>
internal sealed class DoubtfulCoordinator(MemoryCoordinator? records = null) : ICoordinator
{
    private readonly MemoryCoordinator _inner = records ?? new();
    private int _doubts;

    public bool IsSure { get; set; } = true;

    /// <summary>How often a lease has said that it is not valid.</summary>
    public int Doubts => Volatile.Read(ref _doubts);

    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        _inner.ReadAsync(key, cancellationToken);

    public ValueTask<CoordinationRecord> CreateAsync(string key, ReadOnlyMemory<byte> value,
        CancellationToken cancellationToken = default) =>
        _inner.CreateAsync(key, value, cancellationToken);

    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
        _inner.UpdateAsync(key, value, expectedVersion, cancellationToken);

    public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
        _inner.DeleteAsync(key, expectedVersion, cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        _inner.ListAsync(prefix, cancellationToken);

    public async ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        new DoubtfulLease(this, await _inner.AcquireAsync(name, cancellationToken));

    private bool Ask()
    {
        var isSure = IsSure;
        if (!isSure)
            Interlocked.Increment(ref _doubts);
        return isSure;
    }

    private sealed class DoubtfulLease(DoubtfulCoordinator coordinator, ILease inner) : ILease
    {
        public string Name => inner.Name;

        public Epoch Epoch => inner.Epoch;

        public bool IsValid => coordinator.Ask() && inner.IsValid;

        public CancellationToken Lost => inner.Lost;

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
