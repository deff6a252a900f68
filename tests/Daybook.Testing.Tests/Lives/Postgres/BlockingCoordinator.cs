using Daybook.Coordination;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Real records in a simulation; see <see cref="Blocking"/>. Leases follow the simulated clock, so they stay in memory.</summary>
internal sealed class BlockingCoordinator(ICoordinator records, Scheduler scheduler) : ICoordinator
{
    private readonly MemoryCoordinator _leases = new() { Scheduler = scheduler };

    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        records.ReadAsync(key, cancellationToken).Block();

    public ValueTask<CoordinationRecord> CreateAsync(
        string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        records.CreateAsync(key, value, cancellationToken).Block();

    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
        records.UpdateAsync(key, value, expectedVersion, cancellationToken).Block();

    public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
        records.DeleteAsync(key, expectedVersion, cancellationToken).Block();

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        records.ListAsync(prefix, cancellationToken).Block();

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        _leases.AcquireAsync(name, cancellationToken);
}
