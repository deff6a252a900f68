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
    private const int Burst = 256;
    private const string Commits = "select pg_snapshot_xmax(pg_current_snapshot())::text::bigint";

    /// <summary>Leases commit too, and a slow machine splits the journal's commit. Load only adds commits, so each part repeats
    /// until one attempt is undisturbed. The long interval keeps rounds from closing by time.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task Lone_transfer_takes_two_commits_and_a_burst_shares_them()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        await using var source = NpgsqlDataSource.Create(server.ConnectionString);
        await using var book = await AddTo(new DaybookBuilder().UsePostgres(server.ConnectionString))
            .ConfigureProjections(options => options with { WriteInterval = TimeSpan.FromHours(1) }).OpenAsync();
        var sent = 0;
        await Wait.UntilAsync(async () =>
        {
            var before = await ScalarAsync(Commits);
            Assert.Null(await BehindAsync(book, 0));
            var commits = await ScalarAsync(Commits) - before;
            sent++;
            Assert.Equal((sent, sent), await CountsAsync(book.ReadModel<Lap>()));
            return commits == 2
                && await ScalarAsync("select count(distinct xmin::text) from daybook.checkpoints where next_offset > 0") == 1;
        }, "a transfer takes one commit for the journals and one for the read model");

        await Wait.UntilAsync(async () =>
        {
            var before = await ScalarAsync(Commits);
            var all = await Task.WhenAll(Enumerable.Range(0, Burst).Select(i => book.SendAsync(new Pass(i, ~i, 0), NewId()).AsTask()));
            Assert.All(all.OfType<Outcome.Accepted>(), accepted => Assert.Null(accepted.Behind));
            return Array.TrueForAll(all, outcome => outcome is Outcome.Accepted) && await ScalarAsync(Commits) - before <= Burst;
        }, "a burst takes at most one commit for each transfer");

        async Task<long> ScalarAsync(string sql)
        {
            await using var command = source.CreateCommand(sql);
            return (long)(await command.ExecuteScalarAsync())!;
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Retry_does_not_trust_a_commit_from_before_its_call()
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        await using var book = await AddTo(new DaybookBuilder().UsePostgres(server.ConnectionString)).OpenAsync();
        Assert.Null(await BehindAsync(book, 0));
        var id = NewId();
        await book.SendAsync(Across, id);

        await server.QueryAsync("delete from daybook.projection_laps_v1; update daybook.checkpoints set next_offset = 0");

        Assert.Null(Assert.IsType<Outcome.Accepted>(await book.SendAsync(Across, id)).Behind);
        Assert.Equal((2, 2), await CountsAsync(book.ReadModel<Lap>()));
    }
}
