using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// The records <c>tenants/NAME.suspended</c> and <c>tenants/NAME.deleted</c>. A listing alone tells which tenants are closed. The record
/// of a deletion stays for good, and overrides that of a suspension.
/// </summary>
internal sealed class TenantRecords(ICoordinator coordinator)
{
    private const string Suspended = ".suspended", Deleted = ".deleted";

    /// <summary>The closed tenants: true for a deleted one, false for a suspended one.</summary>
    public async ValueTask<Dictionary<string, bool>> ListAsync(CancellationToken cancellationToken)
    {
        var closed = new Dictionary<string, bool>(StringComparer.Ordinal);
        foreach (var key in await coordinator.ListAsync(BookKeys.Tenants, cancellationToken).ConfigureAwait(false))
        {
            if (key.EndsWith(Deleted, StringComparison.Ordinal))
                closed[key[(BookKeys.Tenants.Length + 1)..^Deleted.Length]] = true;
            else if (key.EndsWith(Suspended, StringComparison.Ordinal))
                closed.TryAdd(key[(BookKeys.Tenants.Length + 1)..^Suspended.Length], false);
        }
        return closed;
    }

    /// <summary>Brings what a process knows up to date.</summary>
    public async Task RefreshAsync(ClosedTenants known, CancellationToken cancellationToken)
    {
        var read = known.BeginRead();
        known.Adopt(read, await ListAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <returns>Null for a tenant that is neither suspended nor deleted.</returns>
    public async ValueTask<TenantRecord?> ReadAsync(string tenant, CancellationToken cancellationToken)
    {
        // In this order: a deletion removes the record of the suspension after it has written its own.
        var suspension = await ReadAsync(tenant, deletes: false, cancellationToken).ConfigureAwait(false);
        return await ReadAsync(tenant, deletes: true, cancellationToken).ConfigureAwait(false) ?? suspension;
    }

    /// <summary>Replaces the version that a record was read from, or creates it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: somebody else has changed it.</exception>
    public async ValueTask<TenantRecord> WriteAsync(TenantRecord record, CancellationToken cancellationToken) => record with
    {
        Version = await SettledWrite.WriteAsync(
            coordinator, KeyOf(record.Tenant, record.Deletes), record.ToBytes(), record.Version, cancellationToken).ConfigureAwait(false),
    };

    /// <summary>Gives a stored record a new version, so that those who have read it before cannot replace it.</summary>
    public async ValueTask FenceAsync(TenantRecord record, CancellationToken cancellationToken) => await coordinator
        .PutAsync(KeyOf(record.Tenant, record.Deletes), record.ToBytes(), record.Version, cancellationToken).ConfigureAwait(false);

    public async ValueTask EndSuspensionAsync(string tenant, CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(KeyOf(tenant, deletes: false), cancellationToken).ConfigureAwait(false) is { } record)
            await coordinator.DeleteAsync(record.Key, record.Version, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Adds the deletions that began while a backup was taken, at their first step. The backup may have their orders, or ledgers
    /// that they have rewritten, and a restored book must not leave such a tenant open.</summary>
    public async ValueTask AddNewDeletionsAsync(Dictionary<string, JsonElement> backup, CancellationToken cancellationToken)
    {
        foreach (var (tenant, deletes) in await ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (deletes && !backup.ContainsKey(KeyOf(tenant, deletes))
                && await ReadAsync(tenant, deletes, cancellationToken).ConfigureAwait(false) is { } record)
                backup[KeyOf(tenant, deletes)] =
                    JsonElement.Parse((record with { Step = TenantRecord.FirstStep, Percent = 0, Error = null }).ToBytes());
        }
    }

    /// <summary>The status of one tenant.</summary>
    /// <param name="tenant">Its name.</param>
    /// <param name="hasData">Searches one kind of place for it. It is not called for a closed tenant.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no such tenant.</exception>
    public async ValueTask<TenantStatus> DescribeAsync(
        string tenant, Func<TenantScope, TenantSearch, CancellationToken, Task<bool>> hasData, CancellationToken cancellationToken)
    {
        var scope = TenantScope.Named(tenant);
        if (await ReadAsync(tenant, cancellationToken).ConfigureAwait(false) is { } record)
            return record.ToStatus();
        for (var search = TenantSearch.Streams; search <= TenantSearch.AllRecords; search++)
        {
            if (await hasData(scope, search, cancellationToken).ConfigureAwait(false))
                return new TenantStatus { Name = tenant };
        }
        throw Unknown(tenant);
    }

    /// <summary>The status of the closed tenants and of those with data, in the order of their names.</summary>
    public async ValueTask<IReadOnlyList<TenantStatus>> DescribeAllAsync(
        Func<CancellationToken, Task<IEnumerable<string>>> withData, CancellationToken cancellationToken)
    {
        var names = new SortedSet<string>(await withData(cancellationToken).ConfigureAwait(false), StringComparer.Ordinal);
        var (closed, all) = (await ListAsync(cancellationToken).ConfigureAwait(false), new List<TenantStatus>());
        names.UnionWith(closed.Keys);
        foreach (var name in names)
        {
            var record = closed.TryGetValue(name, out var deletes)
                ? await ReadAsync(name, deletes, cancellationToken).ConfigureAwait(false)
                : null;
            all.Add(record?.ToStatus() ?? new TenantStatus { Name = name });
        }
        return all;
    }

    private static DaybookException Unknown(string tenant) => new(ErrorCode.InvalidArgument,
        $"The book has no tenant '{tenant}'. Nothing was changed. Names are case-sensitive, and 'daybook tenants list' shows them.");

    private static string KeyOf(string tenant, bool deletes) => $"{BookKeys.Tenants}/{tenant}{(deletes ? Deleted : Suspended)}";

    private async ValueTask<TenantRecord?> ReadAsync(string tenant, bool deletes, CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(KeyOf(tenant, deletes), cancellationToken).ConfigureAwait(false) is { } record
            ? TenantRecord.Parse(record) with { Tenant = tenant, Deletes = deletes }
            : null;
}
