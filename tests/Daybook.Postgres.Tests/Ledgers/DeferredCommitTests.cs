using Daybook.Ledgers;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using static Daybook.Postgres.Tests.Ledgers.Purses;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>Most of these let deferred entries wait for ever, so that a request which fails to start their commit hangs.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class DeferredCommitTests(SharedPostgres postgres)
{
    private const string CommitsWithRows = "select count(distinct xmin::text) from $.entries";

    [SkippableFact(typeof(MissingToolException))]
    public async Task Lone_transfer_takes_one_commit()
    {
        await using var stores = await StoresAsync();
        await using var book = await OpenAsync(stores.Options with { Linger = Timeout.InfiniteTimeSpan });
        var (from, to) = await PairAsync(book);
        var before = int.Parse(await stores.QueryAsync(CommitsWithRows), null);

        for (var i = 0; i < 10; i++)
            await PayAsync(book, from, to);

        Assert.Equal($"{before + 10}", await stores.QueryAsync(CommitsWithRows));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Requests_that_wait_for_a_deferred_entry_start_its_commit()
    {
        await using var stores = await StoresAsync();
        await using var book = await OpenAsync(stores.Options with { Linger = Timeout.InfiniteTimeSpan });
        var (from, to) = await PairAsync(book);

        for (var paid = 1; paid <= 30; paid++)
        {
            var outcome = await PayAsync(book, from, to);
            Assert.Equal(2, (await book.PositionsOfAsync(outcome)).Count);
            Assert.Equal(paid + 1, (await book.ReadAsync<Purse>(to)).State!.Balance);
            await PayAsync(book, "x", "y");
            Assert.NotNull(await book.OutcomeOfAsync(outcome.CommandId));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Contending_transfers_need_no_timer()
    {
        await using var stores = await StoresAsync();
        await using var purses = await StartAsync(stores.Options with { Linger = Timeout.InfiniteTimeSpan });
        for (var i = 0; i < Tier.Size(10, 300); i++)
            await purses.ProgressAsync();
        await purses.AssertExactAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Deferred_entry_is_written_although_nothing_follows()
    {
        await using var stores = await StoresAsync();
        await using var writer = await (await stores.OpenAsync()).CreateAsync();

        var entry = await ((IDeferringWriter)writer).AppendDeferredAsync(new byte[1]).WaitAsync(Wait.Limit);

        Assert.Equal(entry, writer.LastAddConfirmed);
    }

    private static ValueTask<Book> OpenAsync(PostgresOptions options) => new DaybookBuilder().UsePostgres(options)
        .AddHandlers(typeof(PurseHandlers)).Configure(o => (o.Partitions, o.RequestTimeout) = (4, Wait.Limit)).OpenAsync();

    /// <summary>Two purses in different partitions. The second has a balance of 1.</summary>
    private static async Task<(string From, string To)> PairAsync(Book book)
    {
        for (var to = "b"; ; to += "b")
        {
            if ((await book.PositionsOfAsync(await PayAsync(book, "a", to))).Count == 2)
                return ("a", to);
        }
    }

    private static async Task<Outcome.Accepted> PayAsync(Book book, string from, string to) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pay(from, to, 1), new CommandId(Guid.NewGuid())));

    private async Task<LedgerStores> StoresAsync() => new((await postgres.StartedAsync()).ConnectionString);
}
