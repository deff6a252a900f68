using Daybook.Postgres.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using static Daybook.Postgres.Tests.Store.OpenedParts;

namespace Daybook.Postgres.Tests.Store;

/// <summary>What an operator does with a stopped book. The recorded cluster is edited, as if the book had come from a dump.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class ResumeTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Confirming_that_nothing_was_lost_keeps_the_id()
    {
        var (options, position) = await StoppedBookAsync();

        Assert.True(await PostgresFailover.ConfirmNoLossAsync(options));
        Assert.False(await PostgresFailover.AcceptLossAsync(options));

        await using var book = await OpenAsync(options);
        Assert.Equal(2, await book.SpeakAsync());
        Assert.Equal("talk/a", (await book.Streams.SubscribeAsync(position).FirstAsync()).Recorded.Stream.Value);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Accepting_a_loss_rejects_old_positions_and_keeps_read_models_and_subscriptions()
    {
        var (options, position) = await StoppedBookAsync();
        var nextLedger = await NextLedgerAsync(options);

        Assert.True(await PostgresFailover.AcceptLossAsync(options));
        Assert.False(await PostgresFailover.AcceptLossAsync(options));

        Assert.Equal(nextLedger, await NextLedgerAsync(options)); // a promotion to BookKeeper pays for every id
        await using var book = await OpenAsync(options);
        Assert.Equal(2, await book.SpeakAsync());
        await FailsAsync(ErrorCode.OtherBook, "belongs to book", () => book.Streams.SubscribeAsync(position).FirstAsync().AsTask());
        Assert.Equal("talk/a", (await book.Streams.SubscribeAsync("mail").FirstAsync()).Recorded.Stream.Value);
    }

    private static Task<string> NextLedgerAsync(PostgresOptions options) =>
        Sql.QueryAsync(options.ConnectionString!, "select next from daybook_store.ledger_ids");

    private static Task<Book> OpenAsync(PostgresOptions options) =>
        new DaybookBuilder().UsePostgres(options).WithTalks().OpenAsync().AsTask();

    private async Task<(PostgresOptions Options, BookPosition Head)> StoppedBookAsync()
    {
        var options = OptionsFor(await postgres.DatabaseAsync());
        BookPosition head;
        await using (var book = await OpenAsync(options))
        {
            await book.SpeakAsync();
            await book.Streams.SubscribeAsync("mail").FirstAsync();
            head = await book.Streams.HeadAsync();
        }
        await Sql.ExecuteAsync(options.ConnectionString!, "update daybook_store.server set system = 1");
        await FailsAsync(ErrorCode.StoreFailed, "daybook failover accept-loss", () => OpenAsync(options));
        return (options, head);
    }
}
