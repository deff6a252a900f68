namespace Daybook.Orleans.Replicas;

/// <summary>
/// Orleans' membership table in the coordinator of the book. A write with an unknown outcome throws, and Orleans reads the table again.
/// The table's version never goes back, even when all rows are deleted.
/// </summary>
internal sealed class CoordinatorMembershipTable(MemberStore store, ReplicaOptions options) : IMembershipTable
{
    public Task InitializeMembershipTable(bool tryInitTableVersion) => store.ReadAsync();

    public async Task<MembershipTableData> ReadAll() => (await store.ReadAsync().ConfigureAwait(false)).ToTable(_ => true);

    public async Task<MembershipTableData> ReadRow(SiloAddress key) =>
        (await store.ReadAsync().ConfigureAwait(false)).ToTable(member => member.Address.Equals(key));

    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => store.ChangeAsync(list =>
        IsAt(list, tableVersion) && list.Find(entry.SiloAddress) is null ? list.With(Member.Of(entry, options.SpreadPartitions)) : null);

    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) => store.ChangeAsync(list =>
        IsAt(list, tableVersion) && list.Find(entry.SiloAddress) is { } known && MemberList.ETagOf(known.Version) == etag
            ? list.With(Member.Of(entry, known.Spreads) with { AliveTime = Later(known.AliveTime, entry.IAmAliveTime) })
            : null);

    /// <summary>Changes no version. A replica whose row was deleted stays deleted.</summary>
    public Task UpdateIAmAlive(MembershipEntry entry) => store.ChangeAsync(list =>
        list.Find(entry.SiloAddress) is { } known && known.AliveTime < entry.IAmAliveTime
            ? list with { Members = list.Members.Replace(known, known with { AliveTime = entry.IAmAliveTime }) }
            : null);

    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => store.ChangeAsync(list => list.Without(member =>
        member.Status == SiloStatus.Dead
        && member.Suspicions.Select(vote => vote.At).Append(member.AliveTime).Append(member.StartTime).Max() < beforeDate.UtcDateTime));

    /// <summary>A coordinator has one book, and so one cluster, whatever its id.</summary>
    public Task DeleteMembershipTableEntries(string clusterId) => store.ChangeAsync(list => list.Without(_ => true));

    private static bool IsAt(MemberList list, TableVersion version) => MemberList.ETagOf(list.Version) == version.VersionEtag;

    private static DateTime Later(DateTime one, DateTime other) => one > other ? one : other;
}
