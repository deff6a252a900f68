using Daybook.Postgres.Queries;
using Daybook.Projections;
using Daybook.Releases.Accounts;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Releases.Tests.Books;

/// <summary>A single process with a read model of states that 0.6.0 has built by partition.</summary>
[Integration, Collection(nameof(SharedPostgres))]
public sealed class FormerBuildTests(SharedPostgres postgres)
{
    private const string Schema = PostgresDump.Schema;

    [Fact]
    public async Task In_SQLite_the_old_build_is_current_until_the_new_one_is_complete_and_stays_until_the_book_is_finalized()
    {
        const string Versions = "select count(distinct version) from daybook_checkpoints";
        using var fixture = new Fixture("0.6.0", "states");
        var sample = fixture.Sample;
        var former = await sample.SqlAsync("select version from daybook_checkpoints");
        await sample.SqlAsync(
            $"""
            create trigger hold before update on daybook_checkpoints when new.version <> {former} and new.next_offset > 0
            begin select raise(abort, 'held'); end
            """);

        await UpgradeAsync(sample, release: "drop trigger hold");

        await using (var again = await sample.OpenAsync())
        {
            Assert.Single(again.Projections.Status.Select(status => status.Projection).Distinct());
            Assert.Equal(2L, await sample.SqlAsync(Versions));
            await again.Admin.FinalizeUpgradeAsync();
        }
        await using var finalized = await sample.OpenAsync();
        await Wait.UntilAsync(async () => await sample.SqlAsync(Versions) is 1L, "the old build was dropped");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task In_PostgreSQL_the_old_build_is_current_until_the_new_one_is_complete()
    {
        using var fixture = await postgres.LoadAsync("0.6.0", "states-postgres");
        var sample = fixture.Sample;
        var former = await sample.SqlAsync($"select version from {Schema}.projections");
        await sample.SqlAsync(
            $"""
            create function public.hold() returns trigger language plpgsql as $$ begin raise 'held'; end $$;
            create trigger hold before update on {Schema}.checkpoints for each row when (new.version <> {former} and new.next_offset > 0)
            execute function public.hold()
            """);

        await UpgradeAsync(sample, release: $"drop trigger hold on {Schema}.checkpoints", async book =>
        {
            await book.Projections.EnsureCaughtUpAsync("account");
            var shown = await sample.SqlAsync(
                $"select (document ->> 'Balance')::numeric from {Schema}.projection_account where key = 'a0'");
            Assert.Equal((await book.ReadAsync<Account>("a0")).State!.Balance, shown);
            Assert.Equal(6, await book.ReadModel<Account>().InPostgres().CountAsync());
        });

        Assert.NotEqual(former, await sample.SqlAsync($"select version from {Schema}.builds order by shown desc limit 1"));
        Assert.Equal(2L, await sample.SqlAsync($"select count(*) from {Schema}.builds"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_with_its_read_model_in_PostgreSQL_reads_as_it_was_recorded()
    {
        using var fixture = await postgres.LoadAsync("0.6.0", "states-postgres");
        await SampleAssert.IsWholeAsync(fixture.Sample);
    }

    /// <summary>Sends transfers while a trigger keeps the new build empty, while that catches up, and after it has.</summary>
    private static async Task UpgradeAsync(Sample sample, string release, Func<Book, Task>? check = null)
    {
        await using var book = sample.Start(builder => builder);
        await Wait.UntilAsync(
            () => book.Partitions.All(partition => partition.IsOwned) && book.Projections.Status.Count > 0, "the book was open");
        var balance = 115;

        for (var round = 0; round < 5; round++)
            await TransferAsync();
        Assert.Equal(balance, (await book.ReadModel<Account>().AllowStale().GetAsync("a0"))!.Balance);
        Assert.All(book.Projections.Status.Where(status => status.IsCurrent), status => Assert.Equal(0, status.Checkpoint.Value));

        await sample.SqlAsync(release);
        await Wait.UntilAsync(
            async () =>
            {
                await TransferAsync();
                if (book.Projections.Status.FirstOrDefault(status => status.State == ProjectionState.Parked) is { } parked)
                    book.Projections.Retry("account", parked.Partition);
                return book.Projections.Status.All(status => status is { IsCurrent: true, State: ProjectionState.Running });
            },
            "only the new build ran");
        await TransferAsync();

        async Task TransferAsync()
        {
            await book.SendAsync(new Deposit("a1", 1), new CommandId(Guid.NewGuid()));
            await book.SendAsync(new Transfer("a1", "a0", 1), new CommandId(Guid.NewGuid()));
            var accounts = book.ReadModel<Account>();
            Assert.Equal(++balance, (await accounts.GetAsync("a0"))!.Balance);
            Assert.Equal(balance + 485, await accounts.Query().SumAsync(account => account.Balance));
            await (check?.Invoke(book) ?? Task.CompletedTask);
        }
    }
}
