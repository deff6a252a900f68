using Daybook.Core.Log;
using Daybook.Orleans.Silo;
using Daybook.Servers.Debian;
using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Coordination;
using Npgsql;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Current queries on real silos with read models in PostgreSQL, one in the book's order and one by partition.</summary>
[Soak]
public sealed class CurrentQueryStormTests(ITestOutputHelper output)
{
    private const int Progress = 10;

    private SiloCluster _cluster = null!;
    private PurseQueries _queries = null!;
    private Task _running = null!;

    private enum Fault
    {
        Killed,
        Frozen,
        CutOffFromZooKeeper,
        CutOffFromAll,
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task No_query_is_stale_while_owners_fail_builds_move_and_PostgreSQL_loses_commits()
    {
        await using var cluster = await SiloCluster.StartAsync(PlacementRule.Spread, answersQueries: true);
        using var over = new CancellationTokenSource();
        _cluster = cluster;
        _queries = new PurseQueries(cluster);
        _running = _queries.RunAsync(over.Token);
        try
        {
            await RageAsync();
        }
        finally
        {
            await over.CancelAsync();
        }
        await _running.WaitAsync(3 * Wait.Limit);

        var wrong = _queries.Checker.Wrong.ToLookup(document => document is { Reader: PurseQueries.Impatient, IsStale: true });
        Note($"{_queries.Checker.Events:N0} events, {_queries.Readers.Sum(_queries.Checker.AnsweredBy):N0} current queries");
        Assert.True(!wrong[false].Any(), string.Join('\n', wrong[false]));
        Assert.NotEmpty(wrong[true]);
    }

    private async Task RageAsync()
    {
        await _cluster.Postgres.QueryAsync("alter system set wal_writer_delay = '10s'"); // asynchronous commits stay in memory
        await _cluster.Postgres.QueryAsync("select pg_reload_conf()");
        await RecoverAsync();
        foreach (var fault in Enum.GetValues<Fault>())
        {
            await BreakAsync(await LeadAsync(), fault);
            await LoseCommitsAsync(whileResting: (int)fault % 2 == 0);
        }
        await BreakAsync((await LeadAsync() + 1) % _cluster.Silos.Length, Fault.Frozen);
    }

    /// <summary>The fault lasts until the other silos have taken over, and have answered queries about newer commands.</summary>
    private async Task BreakAsync(int index, Fault fault)
    {
        Note($"silo {index} with partitions {string.Join(' ', _queries.OwnedBy(index))}: {fault}");
        var heal = await BeginAsync(_cluster.Silos[index], fault);
        var others = Enumerable.Range(0, _cluster.Silos.Length).Where(other => other != index).ToList();
        await UntilAsync(() => others.SelectMany(_queries.OwnedBy).Distinct().Count() == PurseBook.Partitions, "the others had taken over");
        await UntilAsync(Progressed(["client"]), "the client had made progress");
        heal();
        await RecoverAsync();
    }

    /// <returns>What ends the fault.</returns>
    private static async Task<Action> BeginAsync(SiloProcess silo, Fault fault)
    {
        switch (fault)
        {
            case Fault.Killed:
                await silo.Process.KillAsync();
                return () => { };
            case Fault.Frozen:
                await silo.Process.PauseAsync();
                return silo.Process.Resume;
            case Fault.CutOffFromZooKeeper:
                return silo.Network.Hold(zooKeeper: true);
            default:
                return silo.Network.Hold(zooKeeper: true) + silo.Network.Hold(zooKeeper: false);
        }
    }

    /// <summary>Kills PostgreSQL until it is seen to have lost commits. A runner without new commands has no write that would tell it.
    /// </summary>
    private Task LoseCommitsAsync(bool whileResting) => Wait.UntilAsync(async () =>
    {
        _queries.IsResting = whileResting;
        var before = await StoredAsync();
        await _cluster.Postgres.RestartAsync();
        var lost = before - await StoredAsync();
        Note($"PostgreSQL: killed, and its checkpoints went back by {Math.Max(lost, 0)} records");
        await RecoverAsync();
        _queries.IsResting = false;
        await RecoverAsync();
        return lost > 0;
    }, "PostgreSQL had lost commits");

    /// <summary>A silo whose session has expired ends by itself.</summary>
    private Task RecoverAsync()
    {
        var hasProgressed = Progressed(_queries.Readers);
        return Wait.UntilAsync(async () =>
        {
            await (_running.IsCompleted ? _running : _cluster.ReplaceEndedAsync());
            var owned = Enumerable.Range(0, _cluster.Silos.Length).Select(silo => _queries.OwnedBy(silo).Length).ToList();
            return hasProgressed() && owned.Sum() == PurseBook.Partitions && owned.Min() > 0;
        }, "every silo had partitions, and had answered queries");
    }

    private Func<bool> Progressed(IEnumerable<string> readers)
    {
        var checker = _queries.Checker;
        var events = _queries.IsResting ? 0 : checker.Events + Progress;
        var queries = readers.ToDictionary(reader => reader, reader => checker.AnsweredBy(reader) + Progress);
        return () => checker.Events >= events && queries.All(each => checker.AnsweredBy(each.Key) >= each.Value);
    }

    private async Task UntilAsync(Func<bool> condition, string what)
    {
        await Wait.UntilAsync(() => _running.IsCompleted || condition(), what);
        if (_running.IsCompleted)
            await _running;
    }

    /// <summary>The silo that runs the ordered build.</summary>
    private async Task<int> LeadAsync()
    {
        await using var records = await ZooKeeperCoordinator.OpenAsync(new ZooKeeperOptions(_cluster.ZooKeeper.ConnectString), "/purses");
        var leads = (await LeadsRecord.ReadAsync(records, PurseBook.Partitions, CancellationToken.None)).Leads;
        var partition = leads.GetValueOrDefault("purse_totals", BuildLead.Default).Partition.Value;
        var lead = -1;
        await UntilAsync(() =>
        {
            lead = Enumerable.Range(0, _cluster.Silos.Length).FirstOrDefault(silo => _queries.OwnedBy(silo).Contains(partition), -1);
            return lead >= 0;
        }, "the lead partition had an owner");
        return lead;
    }

    /// <summary>The sum of the checkpoints of the two read models.</summary>
    private async Task<long> StoredAsync()
    {
        await using var source = NpgsqlDataSource.Create(_cluster.ReadModels);
        await using var sum = source.CreateCommand(
            "select coalesce(sum(next_offset), 0)::bigint from daybook.checkpoints where projection in ('purse_totals', 'purse_counts')");
        return (long)(await sum.ExecuteScalarAsync())!;
    }

    private void Note(string what) => output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {what}");
}
