using Daybook.Cli.Importing;
using Daybook.Servers.Debian;
using JasperFx.Events;
using Marten.Services;
using Npgsql;

namespace Daybook.Cli.Tests.Importing;

public sealed partial class MartenImportTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Overlapping_rich_appends_are_copied_in_the_order_of_their_versions()
    {
        await using var marten = await StoreAsync("overlap", o => o.Events.AppendMode = EventAppendMode.Rich);
        var id = await LogAsync(marten, then: [new IncidentNoted("a")]);
        await using var source = NpgsqlDataSource.Create((await postgres.StartedAsync()).ConnectionString);
        await using var connection = await source.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using (var locking = new NpgsqlCommand("lock table overlap.mt_streams", connection))
            await locking.ExecuteNonQueryAsync();
        await using var slow = marten.LightweightSession();
        slow.Events.Append(id, new IncidentNoted("c"));
        var saving = slow.SaveChangesAsync(); // draws its number, and waits for the stream's version
        await using var waiting = source.CreateCommand("select 1 from pg_locks where not granted");
        while (!saving.IsCompleted && await waiting.ExecuteScalarAsync() is null)
            await Task.Yield();
        await using var fast = marten.LightweightSession(SessionOptions.ForTransaction(transaction, shouldAutoCommit: true));
        fast.Events.Append(id, new IncidentNoted("b"));
        await fast.SaveChangesAsync();
        await saving;

        await ImportAsync("overlap");
        await ImportsAsync("overlap");

        await using var book = await OpenIncidentsAsync();
        Assert.Equal(["a", "b", "c"], (await book.ReadAsync<SiteIncident>(id)).State!.Notes);
        Assert.Equal([1, 2, 4, 3], await NumbersAsync(book));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Overtaken_events_follow_their_predecessors_and_later_runs_agree()
    {
        await using var marten = await StoreAsync("overtaken", o => o.Events.AppendMode = EventAppendMode.Rich);
        var id = await LogAsync(marten, then: [new IncidentNoted("a"), new IncidentNoted("b"), new IncidentNoted("c")]);
        await LogAsync(marten, then: [new IncidentNoted("x"), new IncidentNoted("y")]);
        await ExecuteAsync(
            """
            update overtaken.mt_events set seq_id = (array[12, 15, 13, 11, 14, 16, 17])[seq_id];
            select setval('overtaken.mt_events_sequence', 17)
            """);
        await ImportAsync("overtaken");
        await ImportsAsync("overtaken");
        await using var session = marten.LightweightSession();
        session.Events.Append(id, new IncidentNoted("d"));
        await session.SaveChangesAsync();

        Assert.Contains(" 1 event was copied", await ImportsAsync("overtaken"), StringComparison.Ordinal);

        await using var book = await OpenIncidentsAsync();
        Assert.Equal(["a", "b", "c", "d"], (await book.ReadAsync<SiteIncident>(id)).State!.Notes);
        Assert.Equal([12, 14, 15, 13, 11, 16, 17, 18], await NumbersAsync(book));
    }

    private static ValueTask<List<long>> NumbersAsync(Book book) => book.Streams.ReadTransactionsAsync()
        .Select(each => MartenTally.SequenceOf(each.Events.Single().Recorded.Metadata)!.Value).ToListAsync();
}
