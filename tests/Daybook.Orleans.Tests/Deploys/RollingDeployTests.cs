using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Deploys;

/// <summary>Two processes are replaced one at a time by a release with new versions, and then by the old one again. Meanwhile one client
/// writes, and another reads its lists from each process in turn.</summary>
[Integration, Collection(nameof(WholeMachine))]
public sealed class RollingDeployTests(DeployServer server, ITestOutputHelper output) : ClusterTest(output), IClassFixture<DeployServer>
{
    private const int FirstDeals = 100;

    private readonly long[] _seen = [2 * FirstDeals, 2 * FirstDeals, 2 * FirstDeals];
    private volatile (Instance Instance, int Version)[] _balanced = [];
    private volatile int _deals = FirstDeals;
    private volatile int _reads;
    private volatile int _writes;
    private Task[] _clients = [];

    [SkippableFact(typeof(MissingToolException))]
    public Task Deploy_and_rollback_on_replicas_show_no_empty_or_regressing_list() => RunAsync(Topology.Replicas);

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(Topology.Standbys)]
    [InlineData(Topology.Spread)]
    public Task Deploy_and_rollback_elsewhere_show_no_empty_or_regressing_list(Topology topology) => RunAsync(topology);

    private static Action<DaybookBuilder> Release(int version) => version == 1
        ? book => book.AddProjection<Lines1, Line>().AddProjection<WholeLines1, WholeLine>().AddRawProjection<Rows1>()
        : book => book.AddProjection<Lines2, Line>().AddProjection<WholeLines2, WholeLine>().AddRawProjection<Rows2>();

    private async Task RunAsync(Topology topology)
    {
        await using var deployment = Deployment.On(await server.DatabaseAsync(), topology);
        var first = await deployment.StartReadyAsync(Release(1));
        foreach (var projection in (string[])["lines", "whole", "rows"])
            await first.SignAsync(0, FirstDeals, projection);
        _balanced = [(first, 1)];
        using var stop = new CancellationTokenSource();
        _clients = [WriteAsync(stop.Token), ReadAsync(deployment, topology, stop.Token)];
        try
        {
            await AddAsync(deployment, topology, 1);
            foreach (var version in (int[])[2, 1])
            {
                await ReplaceAsync(deployment, topology, version);
                await ReplaceAsync(deployment, topology, version);
                await Wait.UntilAsync(async () => await deployment.ShownVersionAsync() == version, $"the view showed version {version}");
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(_clients).WaitAsync(3 * Wait.Limit);
        }
        if (topology == Topology.Standbys) // only the owner answers current queries
        {
            await deployment.StopAsync(_balanced[0].Instance);
            await _balanced[^1].Instance.BecomesAsync("ready", HealthStatus.Healthy);
        }
        await ExpectEachEventOnceAsync(deployment);
    }

    private async Task AddAsync(Deployment deployment, Topology topology, int version)
    {
        var added = await deployment.StartAsync(Release(version));
        if (topology != Topology.Standbys) // a standby is never ready, and its reads wait instead
            await added.BecomesAsync("ready", HealthStatus.Healthy);
        _balanced = [.. _balanced, (added, version)];
        await ClientsAdvanceAsync(10);
    }

    private async Task ReplaceAsync(Deployment deployment, Topology topology, int version)
    {
        await AddAsync(deployment, topology, version);
        var oldest = _balanced[0].Instance;
        _balanced = _balanced[1..];
        await ClientsAdvanceAsync(2); // their requests to it have ended
        await deployment.StopAsync(oldest);
        var deals = _deals;
        await ClientsAdvanceAsync(5, () => _deals > deals + 2);
    }

    private async Task ClientsAdvanceAsync(int requests, Func<bool>? and = null)
    {
        var (reads, writes) = (_reads + requests, _writes + requests);
        await Wait.UntilAsync(
            () => Array.Exists(_clients, client => client.IsCompleted) || (_reads >= reads && _writes >= writes && and?.Invoke() != false),
            "the clients advanced");
        if (Array.Find(_clients, client => client.IsCompleted) is { } failed)
            await failed;
    }

    /// <summary>It reads every tenth deal back from the process that accepted it.</summary>
    private async Task WriteAsync(CancellationToken stop)
    {
        var rest = new ClientRest();
        for (var isInDoubt = false; isInDoubt || !stop.IsCancellationRequested; _writes++)
        {
            await rest.AfterRequestAsync();
            var (all, deal) = (_balanced, _deals);
            var instance = all[_writes % all.Length].Instance;
            try
            {
                await instance.SignAsync(deal, 1, deal % 10 == 0 ? "lines" : null);
                if (deal % 10 == 0)
                    Assert.NotNull(await instance.Lines.GetAsync($"party/seller{deal}", CancellationToken.None));
                (_deals, isInDoubt) = (deal + 1, false);
            }
            catch (DaybookException e) when (e.IsTransient || e is InDoubtException)
            {
                isInDoubt = true;
            }
        }
    }

    /// <summary>No read may fail, and no list may be shorter than the one before, whichever process and version it came from.</summary>
    private async Task ReadAsync(Deployment deployment, Topology topology, CancellationToken stop)
    {
        for (var rest = new ClientRest(); !stop.IsCancellationRequested; _reads++)
        {
            await rest.AfterRequestAsync();
            var all = _balanced;
            var (instance, version) = all[_reads % all.Length];
            var counts = await (topology == Topology.Standbys ? CountStaleAsync(instance) : CountAsync(deployment, instance, version));
            for (var list = 0; list < counts.Length; list++)
            {
                Assert.True(counts[list] >= _seen[list], $"List {list} of version {version} went from {_seen[list]} to {counts[list]}.");
                _seen[list] = counts[list];
            }
            Assert.True(counts[1] % 2 == 0, "The atomic projection showed half a deal.");
        }
    }

    private static async Task<long[]> CountAsync(Deployment deployment, Instance instance, int version)
    {
        var (lines, whole) = (await instance.Lines.Query().CountAsync(), await instance.Get<IReadModel<WholeLine>>().Query().CountAsync());
        await instance.Projections.EnsureCaughtUpAsync("rows");
        return [lines, whole, await deployment.QueryAsync($"select count(*) from daybook.rows_{version}")];
    }

    /// <summary>A standby cannot ask the owner, so it serves only stale reads.</summary>
    private static async Task<long[]> CountStaleAsync(Instance instance) =>
    [
        await instance.Lines.Query().AllowStale().CountAsync(),
        await instance.Get<IReadModel<WholeLine>>().Query().AllowStale().CountAsync(),
    ];

    private async Task ExpectEachEventOnceAsync(Deployment deployment)
    {
        var (last, events) = (_balanced[^1].Instance, 2L * _deals);
        await Wait.UntilAsync(async () => (await CountAsync(deployment, last, 1)).Min() >= events, "all lists were complete");

        Assert.Equal([events, events, events], await CountAsync(deployment, last, 1));
        foreach (var table in (string[])["lines_v1", "lines_v2", "whole_v1", "whole_v2"])
            Assert.Equal(1, await deployment.QueryAsync($"select max((document->>'Times')::int) from daybook.projection_{table}"));
        Assert.Equal(0, await deployment.QueryAsync("select count(*) - count(distinct party) from daybook.rows_2"));
    }
}
