using System.Globalization;
using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.Orleans.Membership;

/// <summary>Orleans' membership table in ZooKeeper. The table's version never goes back, even when all rows are deleted.</summary>
internal sealed class ZooKeeperMembershipTable(ClusterNodes nodes) : IMembershipTable
{
    private readonly TableReader _reader = new(nodes);
    private readonly TableWriter _writer = new(nodes);

    public Task InitializeMembershipTable(bool tryInitTableVersion) => nodes.AskAsync(async client =>
    {
        await client.EnsureAsync(nodes.Rows, CreateMode.Persistent, default).ConfigureAwait(false);
        await client.EnsureAsync(nodes.Heartbeats, CreateMode.Persistent, default).ConfigureAwait(false);
        nodes.Clock.Set((await client.SetAsync(nodes.Heartbeats, default).ConfigureAwait(false)).Modified);
        return true;
    });

    public Task<MembershipTableData> ReadAll() => _reader.ReadAsync();

    public Task<MembershipTableData> ReadRow(SiloAddress key) => _reader.ReadAsync(key);

    public async Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) =>
        VersionOf(tableVersion.VersionEtag) is { } table && await _writer.WriteAsync(entry, table, null).ConfigureAwait(false);

    public async Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        VersionOf(tableVersion.VersionEtag) is { } table && VersionOf(etag) is { } row
            && await _writer.WriteAsync(entry, table, row).ConfigureAwait(false);

    /// <summary>Writes the time of a silo's last sign of life. A silo whose row was deleted stays deleted.</summary>
    public Task UpdateIAmAlive(MembershipEntry entry) => nodes.AskAsync(async client =>
    {
        var written = await client.SetAsync(nodes.Heartbeat(entry.SiloAddress), MembershipRow.Heartbeat(entry, nodes.Clock.Ahead))
            .OrNullAsync().ConfigureAwait(false);
        if (written is not null)
            nodes.Clock.Set(written.Modified);
        return written;
    });

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) =>
        _writer.DeleteAsync(_reader, entry => entry.Status == SiloStatus.Dead && LastNewsOf(entry) < beforeDate.UtcDateTime);

    public async Task DeleteMembershipTableEntries(string clusterId)
    {
        var cluster = nodes.Of(clusterId);
        await new TableWriter(cluster).DeleteAsync(new TableReader(cluster), _ => true)
            .IgnoringAsync(ZooKeeperError.NoNode).ConfigureAwait(false); // there never was such a cluster
    }

    /// <returns>Null for what is no version of a node, and so matches none.</returns>
    private static int? VersionOf(string etag) =>
        int.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out var version) ? version : null;

    private static DateTime LastNewsOf(MembershipEntry entry) =>
        (entry.SuspectTimes ?? []).Select(suspicion => suspicion.Item2).Append(entry.IAmAliveTime).Append(entry.StartTime).Max();
}
