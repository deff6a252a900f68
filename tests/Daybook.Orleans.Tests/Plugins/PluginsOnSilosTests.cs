using System.Security.Cryptography;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Plugins;
using Daybook.Plugins.Tests;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Plugins;

/// <summary>Silos agree on the versions of plugins that they serve, and each gets the files from the book.</summary>
public sealed class PluginsOnSilosTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task Version_that_one_silo_loads_serves_on_all_and_no_command_fails_meanwhile()
    {
        using var folder = new PluginFolder();
        using var empty = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        await using var cluster = new MemoryCluster();
        var first = await JoinAsync(cluster, folder);
        var second = await JoinAsync(cluster, empty);
        Assert.Equal("1.0", Assert.Single(PluginsOf(second).List).Version);
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        using var enough = new CancellationTokenSource();
        var clients = new[] { first, second }.Select(silo => Task.Run(async () =>
        {
            var sent = 0;
            for (; !enough.IsCancellationRequested; sent++)
                Assert.IsType<Outcome.Accepted>(await BookOf(silo).AddAsync($"item-{sent % 20}", 1));
            return sent;
        })).ToArray();

        folder.Write("stock", "2.0", Stock.Second);
        var loaded = await PluginsOf(first).LoadAsync("stock");

        Assert.Equal(("2.0", "1.0"), (loaded.Version, loaded.PreviousVersion));
        Assert.Equal("2.0", Assert.Single(PluginsOf(second).List).Version);
        await enough.CancelAsync();
        await Task.WhenAll(clients);
        for (var i = 0; i < 20; i++)
            await BookOf(second).AddAsync($"item-{i}", 0);
        await Wait.UntilAsync(() => HaveForgotten(first, second), "the first version has left the memory of both");
        Assert.Equal("1.0", (await PluginsOf(second).RollBackAsync("stock")).Version);
        Assert.Equal("1.0", Assert.Single(PluginsOf(first).List).Version);
        await PluginsOf(second).RemoveAsync("stock");
        Assert.Empty(PluginsOf(first).List);
        Assert.Equal(ErrorCode.UnknownType,
            (await Assert.ThrowsAsync<DaybookException>(async () => await BookOf(first).AddAsync("nail", 1))).Code);
    }

    [Fact, Soak]
    public async Task Silo_that_joins_or_starts_again_serves_what_was_agreed_on_and_not_what_its_folder_has()
    {
        using var folder = new PluginFolder();
        using var newer = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        newer.Write("stock", "2.0", Stock.Second);
        var cluster = new MemoryCluster();
        await using (cluster)
        {
            await JoinAsync(cluster, folder);
            var joined = await JoinAsync(cluster, newer);
            Assert.Equal("1.0", Assert.Single(PluginsOf(joined).List).Version);
            Assert.Equal("2.0", (await PluginsOf(joined).LoadAsync("stock")).Version);
        }

        await using var again = new MemoryCluster { Ledgers = cluster.Ledgers, Coordinator = cluster.Coordinator };
        var restarted = await JoinAsync(again, folder);
        Assert.Equal("2.0", Assert.Single(PluginsOf(restarted).List).Version);
        Assert.IsType<Outcome.Accepted>(await BookOf(restarted).AddAsync("nail", 2));
    }

    [Fact, Soak]
    public async Task Version_that_one_silo_refuses_serves_on_none()
    {
        using var folder = new PluginFolder();
        await using var cluster = new MemoryCluster();
        var first = await JoinAsync(cluster, folder);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var strict = await cluster.AddAsync(
            book => book.AddPlugins(folder.Root, o => o.RequireSignature(key.ExportSubjectPublicKeyInfoPem())));
        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        folder.Write("stock", "1.0", Stock.First);

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await PluginsOf(first).LoadAsync("stock"));

        Assert.Equal((ErrorCode.InvalidArgument, true), (refused.Code, refused.Message.Contains("not signed", StringComparison.Ordinal)));
        Assert.Empty(PluginsOf(first).List);
        Assert.Empty(PluginsOf(strict).List);
        PluginSignature.Sign(Path.Combine(folder.Root, "stock"), key.ExportPkcs8PrivateKeyPem());
        await PluginsOf(first).LoadAsync("stock");
        Assert.IsType<Outcome.Accepted>(await BookOf(strict).AddAsync("nail", 2));
    }

    [Fact, Soak]
    public async Task Change_that_a_silo_left_unfinished_holds_up_neither_owners_nor_the_next_change()
    {
        using var folder = new PluginFolder();
        await using var cluster = new MemoryCluster();
        var silo = await JoinAsync(cluster, folder);
        var record = await cluster.Coordinator.ReadAsync("plugins");
        await cluster.Coordinator.UpdateAsync(
            "plugins", """{"Serving":[],"Proposed":{"Name":"lost","Version":"1","Ledger":123456}}"""u8.ToArray(), record!.Version);

        await cluster.AddAsync(book => book.AddPlugins(folder.Root));

        await Wait.UntilAsync(() => cluster.Silos.All(silo => MemoryCluster.OwnedBy(silo) == 4), "each silo has its share");
        folder.Write("stock", "1.0", Stock.First);
        Assert.Equal("1.0", (await PluginsOf(silo).LoadAsync("stock")).Version);
    }

    [Fact, Soak]
    public async Task Version_that_fails_when_it_takes_over_keeps_nobody_from_going_back()
    {
        using var folder = new PluginFolder();
        folder.Write("stock", "1.0", Stock.First);
        await using var cluster = new MemoryCluster();
        var silo = await JoinAsync(cluster, folder);
        var tried = Path.Combine(folder.Root, "tried");
        folder.Write("stock", "2.0", Stock.Second.Replace("=> book.AddHandlersFrom<Entry>();", $$"""
            {
                if (System.IO.File.Exists(@"{{tried}}")) throw new TimeoutException("too late");
                System.IO.File.WriteAllText(@"{{tried}}", "");
                book.AddHandlersFrom<Entry>();
            }
            """, StringComparison.Ordinal));

        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await PluginsOf(silo).LoadAsync("stock"));

        Assert.Contains("too late", failed.Message, StringComparison.Ordinal);
        Assert.Equal("1.0", (await PluginsOf(silo).RollBackAsync("stock")).Version);
        Assert.IsType<Outcome.Accepted>(await BookOf(silo).AddAsync("nail", 1));
    }

    private static bool HaveForgotten(params IHost[] silos)
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return silos.All(silo => !Assert.Single(PluginsOf(silo).List).IsReplacedInMemory);
    }

    private static IPlugins PluginsOf(IHost silo) => silo.Services.GetRequiredService<IPlugins>();

    private static IDaybook BookOf(IHost silo) => silo.Services.GetRequiredService<IDaybook>();

    /// <summary>The start of a host waits only briefly for its book.</summary>
    private static async Task<IHost> JoinAsync(MemoryCluster cluster, PluginFolder folder)
    {
        var silo = await cluster.AddAsync(book => book.AddPlugins(folder.Root));
        await silo.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        return silo;
    }
}
