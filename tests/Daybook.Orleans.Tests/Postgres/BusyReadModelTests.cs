using Daybook.Orleans.Silo;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>A node must not give its partitions up because of a load that would follow them.</summary>
public sealed class BusyReadModelTests
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Node_passes_its_probe_while_queries_hold_all_their_connections()
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        await using var book = await new DaybookBuilder().UsePostgres($"{server.ConnectionString};Timeout=600;Command Timeout=600")
            .AddHandlers(typeof(PurseHandlers)).AddProjection<PurseTotals, PurseTotal>().Configure(o => o.Partitions = 1).OpenAsync();
        var filled = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("p", 5), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("purse_totals", filled.Position);
        await book.ReadModel<PurseTotal>().GetAsync("p");
        await using var connection = new NpgsqlConnection(server.ConnectionString);
        await connection.OpenAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var locking = new NpgsqlCommand("lock table daybook.projection_purse_totals_v1", connection);
        await locking.ExecuteNonQueryAsync();
        var reads = Enumerable.Range(0, 50).Select(_ => book.ReadModel<PurseTotal>().GetAsync("p").AsTask()).ToList();

        book.Node.Serving.Candidacy.NoteFailure();

        await Wait.UntilAsync(() => book.Node.Serving.IsProven, "a probe has passed");
        await transaction.RollbackAsync();
        Assert.All(await Task.WhenAll(reads), total => Assert.Equal(new PurseTotal(5, 1), total));
    }
}
