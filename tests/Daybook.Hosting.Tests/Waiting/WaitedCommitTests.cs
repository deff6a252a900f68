using Daybook.Hosting.Tests.Settling;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;
using static Daybook.Hosting.Tests.Waiting.Laps;

namespace Daybook.Hosting.Tests.Waiting;

[Integration]
public sealed class WaitedCommitTests
{
    private const int Transfers = 60, Burst = 256;
    private const string Commits = "select pg_snapshot_xmax(pg_current_snapshot())::text::bigint";

    /// <summary>Leases commit too, and a slow machine splits the journal's commit. So the total is checked on the cheapest transfer, and
    /// the read model's part on nearly all. The long interval keeps rounds from closing by time.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task Lone_transfer_takes_two_commits_and_a_burst_shares_them()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        await using var source = NpgsqlDataSource.Create(server.ConnectionString);
        await using var book = await AddTo(new DaybookBuilder().UsePostgres(server.ConnectionString))
            .ConfigureProjections(options => options with { WriteInterval = TimeSpan.FromHours(1) }).OpenAsync();
        var (fewest, split) = (long.MaxValue, 0);
        for (var sent = 1; sent <= Transfers; sent++)
        {
            var before = await ScalarAsync(Commits);
            Assert.Null(await BehindAsync(book, 0));
            fewest = Math.Min(fewest, await ScalarAsync(Commits) - before);
            Assert.Equal((sent, sent), await CountsAsync(book.ReadModel<Lap>()));
            split += await ScalarAsync("select count(distinct xmin::text) from daybook.checkpoints where next_offset > 0") > 1 ? 1 : 0;
        }
        Assert.Equal(2, fewest);
        Assert.InRange(split, 0, Transfers / 5);

        var start = await ScalarAsync(Commits);
        var outcomes = await Task.WhenAll(Enumerable.Range(0, Burst).Select(i => book.SendAsync(new Pass(i, ~i, 0), NewId()).AsTask()));
        Assert.All(outcomes, outcome => Assert.Null(Assert.IsType<Outcome.Accepted>(outcome).Behind));
        Assert.InRange(await ScalarAsync(Commits) - start, 2, Burst);

        async Task<long> ScalarAsync(string sql)
        {
            await using var command = source.CreateCommand(sql);
            return (long)(await command.ExecuteScalarAsync())!;
        }
    }
}
