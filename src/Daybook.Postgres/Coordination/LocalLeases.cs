using Daybook.Coordination;
using Daybook.Postgres.Store;
using Daybook.Scheduling;

namespace Daybook.Postgres.Coordination;

/// <summary>The leases that a session holds, and the callers that wait for one, in order of arrival. Safe for concurrent use.</summary>
/// <param name="create">Makes the lease for a row that the session has acquired.</param>
internal sealed class LocalLeases(Func<LeaseRow, PostgresLease> create)
{
    private readonly Lock _mutex = new();
    private readonly Dictionary<string, PostgresLease> _held = [];
    private readonly List<(string Name, Promise<ILease> Grant)> _waiting = [];
    private volatile bool _hasWaited;
    private volatile bool _hasOwned;

    /// <inheritdoc cref="ITestifyingSession.HasOnlyWaited"/>
    internal bool HasOnlyWaited => _hasWaited && !_hasOwned;

    internal void Enqueue(string name, Promise<ILease> grant)
    {
        lock (_mutex)
        {
            _waiting.Add((name, grant));
            _hasWaited |= IsOfPartition(name);
        }
    }

    /// <returns>False if the lease was released or lost before.</returns>
    internal bool Remove(PostgresLease lease)
    {
        lock (_mutex)
            return _held.GetValueOrDefault(lease.Name) == lease && _held.Remove(lease.Name);
    }

    /// <summary>The names of the leases that are valid now.</summary>
    internal string[] Valid()
    {
        lock (_mutex)
            return [.. _held.Values.Where(lease => (lease.Revocable ?? lease).IsValid).Select(lease => lease.Name)];
    }

    /// <summary>What the next renewal keeps, and what it asks for.</summary>
    internal (string[] Held, string[] Wanted) Plan()
    {
        lock (_mutex)
        {
            _waiting.RemoveAll(waiter => waiter.Grant.IsSettled);
            return ([.. _held.Keys], [.. _waiting.Select(waiter => waiter.Name).Except(_held.Keys)]);
        }
    }

    /// <summary>Extends the leases that a renewal confirmed, and ends the others.</summary>
    /// <returns>How many were lost.</returns>
    internal int Confirm(LeaseRow[] own, long sentAt)
    {
        List<PostgresLease> lost = [];
        lock (_mutex)
        {
            foreach (var lease in _held.Values)
            {
                if (own.Any(row => row.Name == lease.Name && row.Epoch == lease.Epoch))
                    lease.Renewed(sentAt);
                else
                    lost.Add(lease);
            }
            lost.ForEach(lease => _held.Remove(lease.Name));
        }
        lost.ForEach(lease => lease.Lose());
        return lost.Count;
    }

    /// <summary>Gives a lease that a renewal has acquired to the first caller that still waits for it.</summary>
    /// <returns>False if there is none.</returns>
    internal bool Grant(LeaseRow row, long sentAt)
    {
        var lease = create(row);
        lease.Renewed(sentAt);
        lock (_mutex)
        {
            var isGranted = _waiting.Exists(waiter => waiter.Name == row.Name && waiter.Grant.TrySetResult(lease.Revocable ?? lease));
            if (isGranted)
                _held.Add(row.Name, lease);
            _hasOwned |= isGranted && IsOfPartition(row.Name);
            return isGranted;
        }
    }

    /// <summary>Fails the callers that wait for the named leases, or for any.</summary>
    internal void FailWaiters(DaybookException error, string[]? names = null)
    {
        lock (_mutex)
        {
            foreach (var waiter in _waiting.Where(waiter => names?.Contains(waiter.Name) != false))
                waiter.Grant.TrySetException(error);
        }
    }

    internal void LoseAll() => Confirm([], 0);

    private static bool IsOfPartition(string name) => name.StartsWith(Testimony.Partitions, StringComparison.Ordinal);
}
