using Daybook.Embedded;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Builds;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class StateReadModelTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Changed_fold_gets_its_own_version_and_a_rollback_resumes_the_earlier_one()
    {
        using var folder = new TemporaryFolder();
        var database = await postgres.DatabaseAsync();
        var sent = 0;
        foreach (var factor in new[] { 1, 2, 1 })
        {
            await using var book = await new DaybookBuilder().UseEmbedded(folder.Path).UsePostgresProjections(database)
                .AddHandlers(typeof(Handlers)).AddUpcast<Weighed, WeighedInGrams>(old => new(old.Units * factor))
                .AddReadModel<Sack>(repliesWait: true, index => index.By(sack => sack.Grams)).OpenAsync();

            await book.SendAsync(new Weigh("flour", 5), new CommandId(Guid.NewGuid()));
            sent += 5;

            Assert.Equal(sent * factor, await book.ReadModel<Sack>().Query().SumAsync(sack => sack.Grams));
        }
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Stand_in_does_not_fold_the_events_that_a_deleted_aggregate_keeps_for_others()
    {
        var database = await postgres.DatabaseAsync();
        await using var owner = await Builder(revision: 0).OpenAsync();
        await owner.SendAsync(new Load("red", "north"), new CommandId(Guid.NewGuid()));
        await owner.SendAsync(new Load("blue", "north"), new CommandId(Guid.NewGuid()));
        await owner.Admin.DeleteAggregatesAsync([new("crate/red")]);

        await using var next = Builder(revision: 1).Start();

        await Wait.UntilAsync(() => next.Projections.Status is [_, ..] all && all.All(IsSettled), "the stand-in has caught up or parked");
        Assert.DoesNotContain(next.Projections.Status, status => status.Error is not null);

        static bool IsSettled(ProjectionStatus status) => status.State is ProjectionState.Running or ProjectionState.Parked;

        DaybookBuilder Builder(int revision) => new DaybookBuilder().UsePostgres(database, o => o with { RequiresFsync = false })
            .AddHandlers(typeof(CrateHandlers)).AddReadModel<Crate>(revision: revision);
    }

    [EventType("crate.packed.v1")]
    public sealed record Packed;

    [EventType("crate.loaded.v1")]
    public sealed record Loaded([Tag] string Cart);

    public sealed record Crate(bool IsLoaded)
    {
        public static Crate Create(Packed e) => new(false);

        public static Crate Create(Loaded e) => throw new InvalidOperationException("A crate is packed first.");

        public Crate Apply(Loaded e) => this with { IsLoaded = true };
    }

    public sealed record Cart(int Crates)
    {
        public static Cart Create(Loaded e) => new(1);

        public Cart Apply(Loaded e) => new(Crates + 1);
    }

    public sealed record Load(string Crate, string Cart);

    public static class CrateHandlers
    {
        public static Decision Handle(Load c, Crate? crate, Cart? cart) =>
            Decision.On(c.Crate).Emit(new Packed()).On(c.Crate).Emit(new Loaded(c.Cart));
    }

    [EventType("sack.weighed.v1")]
    public sealed record Weighed(int Units);

    [EventType("sack.weighed.v2")]
    public sealed record WeighedInGrams(long Grams);

    public sealed record Sack(long Grams)
    {
        public static Sack Create(WeighedInGrams e) => new(e.Grams);

        public Sack Apply(WeighedInGrams e) => new(Grams + e.Grams);
    }

    public sealed record Weigh(string Sack, int Units);

    public static class Handlers
    {
        public static Decision Handle(Weigh c, Sack? sack) => Decision.Emit(new Weighed(c.Units));
    }
}
