using System.Net;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Bank.Tests.Clusters;

/// <summary>The cluster that <c>bank cluster</c> starts on one machine.</summary>
[Integration]
public sealed class LocalClusterTests
{
    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(true, 3)]
    [InlineData(false, 4)]
    public async Task Killed_silo_stops_neither_commands_nor_the_import_and_the_trial_balance_stays_zero(bool hasJava, int silos)
    {
        await using var cluster = await (hasJava ? ClusterProcess.StartAsync() : ClusterProcess.StartWithoutJavaAsync());
        await cluster.ShowsAsync(() => cluster.Dashboard is not null);
        await using var trial = new TrialBalanceWatch(cluster.Dashboard!);
        await cluster.ShowsAsync(() => cluster.ImportedEntries > 0);
        await cluster.Process.WriteLineAsync("kill 2");
        await cluster.ShowsAsync(() => cluster.Silo(2).Contains("ended 137", StringComparison.Ordinal));
        await cluster.ReadTableAsync();
        Assert.False(cluster.IsImported, "The import ended before the silo was killed.");
        await cluster.ShowsAsync(() => cluster.IsOwned);
        await cluster.ShowsAsync(() => cluster.Takeover.StartsWith("Takeover from silo 2:", StringComparison.Ordinal));
        await cluster.DashboardShowsAsync(silos - 1);
        await cluster.ShowsAsync(() => cluster.IsImported);
        await cluster.ShowsAsync(() => cluster.ShownMovements >= cluster.Entries);
        await cluster.Process.WriteLineAsync("add");
        await cluster.ShowsAsync(() => cluster.Silo(4).Contains(':', StringComparison.Ordinal) && cluster.IsOwned);
        await cluster.DashboardShowsAsync(silos);
        var before = cluster.Commands;
        await cluster.ShowsAsync(() => cluster.Commands > before + 100);
        await trial.ExpectZeroThroughoutAsync();
    }

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData("quit")]
    [InlineData("SIGTERM")]
    [InlineData("SIGKILL")]
    public async Task Every_process_listens_on_the_loopback_address_only_and_none_is_left_when_the_program_ends(string how)
    {
        await using var cluster = await ClusterProcess.StartAsync();
        var children = ProcessTree.ChildrenOf(cluster.Process.Id);
        Assert.Equal(8, children.Count);
        foreach (var process in children)
        {
            var addresses = Listeners.Of(process);
            Assert.NotEmpty(addresses);
            Assert.All(addresses, address => Assert.True(IPAddress.IsLoopback(address.Address), $"{address}"));
        }
        await cluster.Process.WriteLineAsync("freeze 2");
        await cluster.ShowsAsync(() => cluster.Silo(2).Contains("frozen", StringComparison.Ordinal));
        switch (how)
        {
            case "quit": await cluster.Process.WriteLineAsync("quit"); break;
            case "SIGTERM": cluster.Process.Terminate(); break;
            default: await cluster.Process.KillAsync(); break;
        }
        var code = await cluster.Process.WaitForExitAsync();
        await Wait.UntilAsync(() => children.All(ProcessTree.HasEnded), "every process of the cluster had ended");
        if (how == "SIGKILL")
            Directory.Delete(cluster.Folder, recursive: true);
        else
            Assert.Equal((0, false), (code, Directory.Exists(cluster.Folder)));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Without_Java_only_PostgreSQL_and_silos_run_on_the_loopback_address_and_none_is_left()
    {
        await using var cluster = await ClusterProcess.StartWithoutJavaAsync();
        var children = ProcessTree.ChildrenOf(cluster.Process.Id);
        Assert.Equal(4, children.Count);
        Assert.All(children.Append(cluster.Process.Id).SelectMany(process => Listeners.Of(process)),
            address => Assert.True(IPAddress.IsLoopback(address.Address), $"{address}"));
        await cluster.Process.WriteLineAsync("kill 0");
        await cluster.Process.ReadLineAsync("Silo 0 is this program").WaitAsync(Wait.Limit);

        await cluster.Process.WriteLineAsync("quit");
        Assert.Equal(0, await cluster.Process.WaitForExitAsync());
        await Wait.UntilAsync(() => children.All(ProcessTree.HasEnded), "every process of the cluster had ended");
        Assert.False(Directory.Exists(cluster.Folder));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task On_BookKeeper_without_Java_the_error_names_the_package_to_install()
    {
        await DebianTool.RequireAsync("/usr/share/java/zookeeper.jar", "zookeeper");
        var run = await Tool.RunAsync("env",
            ["PATH=", DebianTool.Find("dotnet")!, "exec", Path.Combine(AppContext.BaseDirectory, "Bank.dll"), "cluster",
                "--store", "bookkeeper"]);
        Assert.Equal(1, run.ExitCode);
        Assert.Equal("bank: A cluster needs Java, which is not on this machine. On Debian and Ubuntu: apt install default-jre-headless\n",
            run.Error);
    }
}
