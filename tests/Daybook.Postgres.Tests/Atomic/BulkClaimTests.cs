using System.Globalization;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Atomic;

/// <summary>An ordered build claims all of its partitions together.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class BulkClaimTests(SharedPostgres postgres)
{
    private const int Partitions = 32;

    private const string NoteTransactions =
        """
        create table noted (id bigint primary key);
        create function note() returns trigger language plpgsql as
            $$ begin insert into public.noted values (txid_current()) on conflict do nothing; return null; end $$;
        create trigger note after insert or update on daybook.checkpoints for each statement execute function note()
        """;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Build_starts_in_a_few_transactions_and_keeps_its_skips()
    {
        using var folder = new TemporaryFolder();
        var database = await postgres.DatabaseAsync();
        await using (var first = await OpenAsync())
        {
            await first.ShowsAsync(await first.PourAsync(0, 1, 5));
            await first.ShowsAllAsync();
        }
        await Sql.ExecuteAsync(database,
            "insert into daybook.skips (projection, version, build, partition, position, stream, stream_version, event) " +
            "values ('jars', 1, 1, 7, 0, 's', 1, ''), ('jars', 1, 1, 7, 1, 's', 2, '')");
        await Sql.ExecuteAsync(database, NoteTransactions);

        await using var book = await OpenAsync();

        Assert.InRange(int.Parse(await Sql.QueryAsync(database, "select count(*) from noted"), CultureInfo.InvariantCulture), 1, 4);
        var skipping = Assert.Single(book.Projections.Status, status => status.Skipped > 0);
        Assert.Equal((7, 2), (skipping.Partition.Value, skipping.Skipped));
        await book.ShowsAsync(await book.PourAsync(1, 2, 5));
        Assert.Equal(new JarLevel(0, 4), await book.TotalAsync());

        async Task<Book> OpenAsync()
        {
            var opened = await JarBook.In(folder["book"]).Configure(options => options.Partitions = Partitions)
                .AddProjection<OrdinaryJarLevels, JarLevel>().UsePostgresProjections(database).OpenAsync();
            await Wait.UntilAsync(
                () => opened.Projections.Status.Count(status => status.State == ProjectionState.Running) == Partitions, "it runs");
            return opened;
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F2_later_claim_of_one_partition_refuses_the_whole_start()
    {
        var database = await postgres.DatabaseAsync();
        await using var sinks = new Sinks();
        var writer = sinks.Open(database).Writer(new JarLevels());
        var bulk = (IBulkClaims)writer;
        await bulk.StartAllAsync(3, new Epoch(1), default);
        await writer.StartAsync(new PartitionId(2), new Epoch(3));

        var claim = await Assert.ThrowsAsync<DaybookException>(async () => await bulk.StartAllAsync(3, new Epoch(2), default));
        var mark = await Assert.ThrowsAsync<DaybookException>(
            async () => await bulk.CaughtUpAsync([new(0), new(1), new(2)], new Epoch(1), default));

        Assert.Equal((ErrorCode.StaleEpoch, ErrorCode.StaleEpoch), (claim.Code, mark.Code));
        Assert.Equal("1 1 3", await Sql.QueryAsync(
            database, "select string_agg(epoch::text, ' ' order by partition) from daybook.checkpoints where not caught_up"));
    }
}
