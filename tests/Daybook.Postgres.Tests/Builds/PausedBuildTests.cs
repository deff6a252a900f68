using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using static Daybook.Postgres.Tests.Builds.MovedLeadTests;

namespace Daybook.Postgres.Tests.Builds;

/// <summary>Rebuilds, verifications and deploys of a projection that is paused.</summary>
[Collection(BuildsCollection.Name)]
public sealed class PausedBuildTests(SharedPostgres postgres)
{
    private const string Name = "knocks", Shown = "select version, build from daybook.builds order by shown desc nulls last limit 1";

    private int _knocks;

    [SkippableTheory(typeof(MissingToolException)), InlineData(1), InlineData(3), Soak]
    public async Task Verification_and_rebuild_name_the_pause_and_succeed_after_it(int partitions)
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await Builder<First>(database, partitions).OpenAsync();
        await KnockAsync(book);
        await ReadsAsync(book, 8);
        await book.Admin.PauseConsumerAsync(Name, "Ticket 7");
        await KnockAsync(book);

        await AssertRefusedAsync(database, $"verify {Name}");
        Assert.Equal("1|live", await Sql.QueryAsync(database, "select build, state from daybook.builds"));
        await book.Admin.ResumeConsumerAsync(Name);
        Assert.Contains("matches its events", await Node.DoAsync(database, $"verify {Name}"), StringComparison.Ordinal);

        await ReadsAsync(book, 16);
        await book.Admin.PauseConsumerAsync(Name, "Ticket 7");
        await KnockAsync(book);
        await AssertRefusedAsync(database, $"rebuild {Name}");
        Assert.Contains("(Ticket 7)", await Node.DetailsAsync(database), StringComparison.Ordinal);
        Assert.Equal("1|1", await Sql.QueryAsync(database, Shown));
        Assert.Equal(16, await CountAsync(book));

        await book.Admin.ResumeConsumerAsync(Name);
        await Wait.UntilAsync(async () => await Sql.QueryAsync(database, Shown) != "1|1", "the switch");
        await ReadsAsync(book, 24);
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(1), InlineData(3), Soak]
    public async Task Stand_in_follows_each_change_and_its_process_takes_the_pause_over(int partitions)
    {
        const string Progress = "select coalesce(sum(next_offset), 0) from daybook.checkpoints where version = 2";
        var database = await postgres.DatabaseAsync();
        await using var owner = await Builder<First>(database, partitions).OpenAsync();
        await KnockAsync(owner);
        await owner.Admin.PauseConsumerAsync(Name);

        await using var next = Builder<Second>(database, partitions).Start();
        await PausedAsync(next);
        Assert.Equal("0", await Sql.QueryAsync(database, Progress));
        var refusal = await Assert.ThrowsAsync<DaybookException>(() => CountAsync(next));
        Assert.Contains("ResumeConsumerAsync", refusal.Message, StringComparison.Ordinal);

        await owner.Admin.ResumeConsumerAsync(Name);
        await Wait.UntilAsync(() => next.Projections.Status.All(status => status.State == ProjectionState.Running), "the build");
        await ReadsAsync(next, 8);
        await owner.Admin.PauseConsumerAsync(Name);
        await PausedAsync(next);
        var progress = await Sql.QueryAsync(database, Progress);
        await KnockAsync(owner);
        await owner.DisposeAsync();
        await next.ReadyAsync();
        await KnockAsync(next);
        await PausedAsync(next);
        Assert.Equal(progress, await Sql.QueryAsync(database, Progress));
        Assert.Equal(8, await CountAsync(next));

        await next.Admin.ResumeConsumerAsync(Name);
        await ReadsAsync(next, 24);
        await Wait.UntilAsync(async () => await Sql.QueryAsync(database, Shown) == "2|1", "the switch");
    }

    private static async Task AssertRefusedAsync(string database, string command)
    {
        var (code, _, error) = await Node.TryAsync(database, command, time: TimeProvider.System);
        Assert.Contains("(Ticket 7)", error, StringComparison.Ordinal);
        Assert.NotEqual(0, code);
    }

    private static Task PausedAsync(Book book) => Wait.UntilAsync(
        () => book.Projections.Status is { Count: > 0 } all && all.All(status => status.State == ProjectionState.Paused), "the pause");

    private static async Task<int> CountAsync(Book book) => await book.ReadModel<Knocked>().AllowStale().QueryAsync().CountAsync();

    private static Task ReadsAsync(Book book, int count) => Wait.UntilAsync(async () => await CountAsync(book) == count, "the read model");

    private static DaybookBuilder Builder<TKnocks>(string database, int partitions)
        where TKnocks : Knocks => new DaybookBuilder().UsePostgres(database, options => options with { RequiresFsync = false })
            .Configure(options => options.Partitions = partitions).AddHandlers(typeof(Doors)).AddProjection<TKnocks, Knocked>();

    private async Task KnockAsync(Book book)
    {
        for (var i = 0; i < 8; i++)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Knock(++_knocks), new(Guid.NewGuid())));
    }

    [Projection(Name, Order = ProjectionOrder.ByCommand)]
    private sealed class First : Knocks;

    [Projection(Name, Version = 2, Order = ProjectionOrder.ByCommand)]
    private sealed class Second : Knocks;
}
