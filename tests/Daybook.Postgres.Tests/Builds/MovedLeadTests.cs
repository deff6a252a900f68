using Daybook.Core.Log;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Builds;

/// <summary>Deploys of a projection whose ordered builds are led by partition 1, with epochs far above those of partition 0.</summary>
[Collection(BuildsCollection.Name)]
public sealed class MovedLeadTests(SharedPostgres postgres)
{
    private const string Shown = "select version from daybook.builds order by shown desc limit 1";

    private int _knocks;

    [SkippableFact(typeof(MissingToolException)), Integration]
    public Task Stand_in_builds_the_next_version_and_the_owner_shows_it() => DeployAsync<Ordered1, Ordered2>();

    [SkippableFact(typeof(MissingToolException)), Integration]
    public Task Ordered_version_is_not_shown_early_for_its_higher_epoch() => DeployAsync<ByPartition1, Ordered2>();

    [SkippableFact(typeof(MissingToolException)), Integration]
    public Task Version_by_partition_is_shown_despite_its_lower_epoch() => DeployAsync<Ordered1, ByPartition2>();

    private async Task DeployAsync<TOld, TNew>()
        where TOld : Knocks
        where TNew : Knocks
    {
        var database = await postgres.DatabaseAsync();
        using var log = new LogLines();
        await using var owner = await OpenOwnerAsync<TOld>(database);
        await KnockAsync(owner, reader: owner);

        await using var next = Builder<TNew>(database).Start(logging: log);
        await Wait.UntilAsync(() => log.Lines.Any(line => line.Contains("still runs version 1", StringComparison.Ordinal)), "the build");
        await KnockAsync(owner, reader: next);
        Assert.Equal("1", await Sql.QueryAsync(database, Shown));

        await owner.DisposeAsync();
        await next.ReadyAsync();
        await KnockAsync(next, reader: next);

        await Wait.UntilAsync(async () => await Sql.QueryAsync(database, Shown) == "2", "the switch");
        Assert.Equal("True", await Sql.QueryAsync(database, "select max(epoch) > 1000 from daybook.checkpoints"));
    }

    /// <summary>The record is what silos would have left in the book.</summary>
    private static async Task<Book> OpenOwnerAsync<TKnocks>(string database)
        where TKnocks : Knocks
    {
        var leads = """{"format":1,"projections":[{"name":"knocks","partition":1,"above":1,"shift":1000}]}"""u8.ToArray();
        await using (var first = await Builder<TKnocks>(database).OpenAsync())
            await first.Storage.Value!.Coordinator.CreateAsync(BookKeys.Leads, leads);
        return await Builder<TKnocks>(database).OpenAsync();
    }

    private async Task KnockAsync(Book owner, Book reader)
    {
        for (var i = 0; i < 8; i++)
            Assert.IsType<Outcome.Accepted>(await owner.SendAsync(new Knock(++_knocks), new(Guid.NewGuid())));
        await Wait.UntilAsync(
            async () => await reader.ReadModel<Knocked>().AllowStale().QueryAsync().CountAsync() == _knocks, "the read model");
    }

    private static DaybookBuilder Builder<TKnocks>(string database)
        where TKnocks : Knocks => new DaybookBuilder().UsePostgres(database, options => options with { RequiresFsync = false })
            .Configure(options => options.Partitions = 3).AddHandlers(typeof(Doors)).AddProjection<TKnocks, Knocked>();

    public sealed record Knock(int Door);

    [EventType("doors.knocked")]
    public sealed record Knocked(int Door);

    public sealed record Door
    {
        public static Door Create(Knocked _) => new();
    }

    public static class Doors
    {
        public static Decision Handle(Knock command, Door? door) => Decision.Emit(new Knocked(command.Door));
    }

    internal abstract class Knocks : IDocumentProjection<Knocked>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Knocked? Apply(string key, Knocked? document, ProjectedEvent projected) => (Knocked)projected.Body;
    }

    [Projection("knocks", Order = ProjectionOrder.ByCommand)]
    private sealed class Ordered1 : Knocks;

    [Projection("knocks", Version = 2, Order = ProjectionOrder.ByCommand)]
    private sealed class Ordered2 : Knocks;

    [Projection("knocks", Order = ProjectionOrder.ByPartition)]
    private sealed class ByPartition1 : Knocks;

    [Projection("knocks", Version = 2, Order = ProjectionOrder.ByPartition)]
    private sealed class ByPartition2 : Knocks;
}
