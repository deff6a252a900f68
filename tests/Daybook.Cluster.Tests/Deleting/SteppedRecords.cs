using Daybook.Coordination;

namespace Daybook.Cluster.Tests.Deleting;

/// <summary>A coordinator that lets a test act before each write.</summary>
internal sealed class SteppedRecords(ICoordinator inner, Func<string, Task> before) : ICoordinator, IRecordList, IProcessList
{
    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        inner.ReadAsync(key, cancellationToken);

    public async ValueTask<CoordinationRecord> CreateAsync(
        string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        await before(key);
        return await inner.CreateAsync(key, value, cancellationToken);
    }

    public async ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default)
    {
        await before(key);
        return await inner.UpdateAsync(key, value, expectedVersion, cancellationToken);
    }

    public async ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default)
    {
        await before(key);
        await inner.DeleteAsync(key, expectedVersion, cancellationToken);
    }

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        inner.ListAsync(prefix, cancellationToken);

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        inner.AcquireAsync(name, cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAllAsync(CancellationToken cancellationToken) =>
        ((IRecordList)inner).ListAllAsync(cancellationToken);

    public ValueTask<IReadOnlyList<RunningProcess>> ListProcessesAsync(CancellationToken cancellationToken) =>
        ((IProcessList)inner).ListProcessesAsync(cancellationToken);
}
