using Daybook.Servers.Debian;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>What Orleans expects of a membership table.</summary>
[Collection(MembershipCollection.Name)]
[Integration]
public sealed class MembershipTableTests(MembershipServer server)
{
    private readonly string _cluster = MembershipServer.NewCluster();

    [SkippableFact(typeof(MissingToolException))]
    public async Task New_table_is_empty_and_has_version_0()
    {
        await using var client = await OpenAsync();
        var table = await client.ReadAsync();
        Assert.Empty(table.Members);
        Assert.Equal(0, table.Version.Version);
        await client.Table.InitializeMembershipTableAsync(true, default);
        Assert.Equal(table.Version, (await client.ReadAsync()).Version);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Row_is_read_as_it_was_inserted()
    {
        await using var client = await OpenAsync();
        var (entry, other) = (await client.InsertAsync(TableClient.Entry()), await client.InsertAsync(TableClient.Entry()));

        var all = await client.ReadAsync();
        Assert.Equal(2, all.Version.Version);
        Assert.Equal(2, all.Members.Count);
        Assert.Equal(Described(other), Described(all.TryGet(other.SiloAddress)!.Item1));

        var one = await client.Table.ReadRowAsync(entry.SiloAddress, default);
        Assert.Equal(all.Version, one.Version);
        Assert.Equal(Described(entry), Described(Assert.Single(one.Members).Item1));
        Assert.Empty((await client.Table.ReadRowAsync(TableClient.NewSilo(), default)).Members);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task O4_insertion_fails_if_the_silo_has_a_row_or_the_table_has_changed()
    {
        await using var client = await OpenAsync();
        var (entry, before) = (TableClient.Entry(), (await client.ReadAsync()).Version);
        Assert.True(await client.Table.InsertRowAsync(entry, before.Next(), default));
        var after = await client.ReadAsync();

        Assert.False(await client.Table.InsertRowAsync(TableClient.Entry(), before.Next(), default));
        Assert.False(await client.Table.InsertRowAsync(entry, after.Version.Next(), default));
        Assert.False(await client.Table.InsertRowAsync(TableClient.Entry(), new TableVersion(2, "-1"), default));

        Assert.Equal(after.Version, (await client.ReadAsync()).Version);
        Assert.Single((await client.ReadAsync()).Members);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task O4_update_fails_if_the_row_or_the_table_has_changed_or_there_is_no_row()
    {
        await using var client = await OpenAsync();
        var entry = await client.InsertAsync(TableClient.Entry());
        var before = await client.ReadAsync();
        var tag = before.TryGet(entry.SiloAddress)!.Item2;
        entry.Status = SiloStatus.Active;
        entry.AddSuspector(TableClient.NewSilo(), entry.StartTime);
        Assert.True(await client.Table.UpdateRowAsync(entry, tag, before.Version.Next(), default));
        var after = await client.ReadAsync();
        var (now, newTag) = after.TryGet(entry.SiloAddress)!;
        Assert.Equal(Described(entry), Described(now));

        Assert.False(await client.Table.UpdateRowAsync(entry, tag, after.Version.Next(), default));
        Assert.False(await client.Table.UpdateRowAsync(entry, newTag, before.Version.Next(), default));
        Assert.False(await client.Table.UpdateRowAsync(entry, "-1", after.Version.Next(), default));
        Assert.False(await client.Table.UpdateRowAsync(TableClient.Entry(), newTag, after.Version.Next(), default));

        Assert.Equal(after.Version, (await client.ReadAsync()).Version);
        Assert.Equal(2, after.Version.Version);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task O4_of_many_writers_each_succeeds_once_and_sees_rows_and_version_that_belong_together()
    {
        const int Writers = 8;
        const int Updates = 5;
        await using var first = await OpenAsync();
        var silos = new[] { await first.InsertAsync(TableClient.Entry()), await first.InsertAsync(TableClient.Entry()) };
        foreach (var silo in silos)
            await UpdateAsync(first, silo.SiloAddress, silos);

        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            await using var client = await OpenAsync();
            for (var update = 0; update < Updates; update++)
                await UpdateAsync(client, silos[writer % 2].SiloAddress, silos);
        }));

        var table = await first.ReadAsync();
        Assert.Equal(2 + 2 + Writers * Updates, table.Version.Version);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Sign_of_life_changes_no_version()
    {
        await using var client = await OpenAsync();
        var entry = await client.InsertAsync(TableClient.Entry());
        var before = await client.ReadAsync();
        var time = entry.IAmAliveTime.AddMinutes(1);

        await client.Table.UpdateIAmAliveAsync(new MembershipEntry { SiloAddress = entry.SiloAddress, IAmAliveTime = time }, default);
        await client.Table.UpdateIAmAliveAsync(new MembershipEntry { SiloAddress = TableClient.NewSilo(), IAmAliveTime = time }, default);

        var after = await client.ReadAsync();
        Assert.Equal(before.Version, after.Version);
        var (now, tag) = Assert.Single(after.Members);
        Assert.Equal(time, now.IAmAliveTime);
        entry.IAmAliveTime = time;
        Assert.Equal(Described(entry), Described(now));
        Assert.Equal(before.Members[0].Item2, tag);
        Assert.True(await client.Table.UpdateRowAsync(entry, before.Members[0].Item2, before.Version.Next(), default));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Cleanup_deletes_the_dead_of_whom_nothing_was_heard_since()
    {
        await using var client = await OpenAsync();
        var (now, old) = (DateTime.UtcNow, DateTime.UtcNow.AddDays(-10));
        await client.InsertAsync(TableClient.Entry(SiloStatus.Dead, old));
        await client.InsertAsync(TableClient.Entry(SiloStatus.Dead, old));
        var suspected = TableClient.Entry(SiloStatus.Dead, old);
        suspected.AddSuspector(TableClient.NewSilo(), now);
        MembershipEntry[] kept =
        [
            await client.InsertAsync(suspected), await client.InsertAsync(TableClient.Entry(SiloStatus.Active, old)),
            await client.InsertAsync(TableClient.Entry(SiloStatus.Dead, now)),
        ];
        var before = (await client.ReadAsync()).Version;

        await client.Table.CleanupDefunctSiloEntriesAsync(now.AddDays(-3), default);

        var after = await client.ReadAsync();
        Assert.Equal(kept.Select(Described).Order(), after.Members.Select(row => Described(row.Item1)).Order());
        Assert.False(await client.Table.InsertRowAsync(TableClient.Entry(), before.Next(), default));
        await client.Table.CleanupDefunctSiloEntriesAsync(now.AddDays(-3), default);
        Assert.Equal(after.Version, (await client.ReadAsync()).Version);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Deletion_takes_all_rows_of_the_cluster_named()
    {
        await using var client = await OpenAsync();
        await using var other = await TableClient.OpenAsync((await server.StartedAsync()).ConnectString, MembershipServer.NewCluster());
        await client.InsertAsync(TableClient.Entry());
        await client.InsertAsync(TableClient.Entry());
        await other.InsertAsync(TableClient.Entry());
        var before = (await client.ReadAsync()).Version;

        await client.Table.DeleteMembershipTableEntriesAsync("there never was such a cluster", default);
        await other.Table.DeleteMembershipTableEntriesAsync(_cluster, default);

        var after = await client.ReadAsync();
        Assert.Empty(after.Members);
        Assert.True(after.Version.Version > before.Version);
        Assert.Single((await other.ReadAsync()).Members);
        await client.InsertAsync(TableClient.Entry());
    }

    private static string Described(MembershipEntry entry) =>
        $"{entry.ToFullString()} {entry.RoleName} {entry.UpdateZone} {entry.FaultZone} {entry.StartTime:O} {entry.IAmAliveTime:O}";

    /// <summary>Counts in both rows, one after the other, as long as it takes; whoever reads between two writes must see sums that fit the
    /// version.</summary>
    private static async Task UpdateAsync(TableClient client, SiloAddress silo, MembershipEntry[] all)
    {
        while (true)
        {
            var table = await client.ReadAsync();
            var (entry, tag) = table.TryGet(silo)!;
            var updates = table.Members.Sum(row => row.Item1.ProxyPort - all[0].ProxyPort);
            Assert.Equal(table.Version.Version, all.Length + updates);
            entry.ProxyPort++;
            if (await client.Table.UpdateRowAsync(entry, tag, table.Version.Next(), default))
                return;
        }
    }

    private async Task<TableClient> OpenAsync() => await TableClient.OpenAsync((await server.StartedAsync()).ConnectString, _cluster);
}
