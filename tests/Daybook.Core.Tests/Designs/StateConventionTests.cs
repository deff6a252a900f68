using System.Text.Json.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.States;
using Daybook.Memory;
using JasperFx.Imitated;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

/// <summary>Marten's conventions for states. Each result is checked in the cache, and after a restart with and without snapshots.</summary>
public sealed class StateConventionTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Theory, InlineData(0), InlineData(2)]
    public Task Id_is_the_key_and_Version_counts_the_events(int snapshotEvery) => CheckAsync<Counted>(
        snapshotEvery, [new Start(7), new Add(7, [1, 2]), new Add(7, [3])], cart => Assert.Equal((7, 4), (cart!.Id, cart.Version)));

    [Fact]
    public Task Marked_member_gets_the_version() => CheckAsync<Marked>(
        2, [new Start(7), new Add(7, [1, 2])], cart => Assert.Equal((3L, 0), (cart!.Revision, cart.Version)));

    [Theory, InlineData(0), InlineData(2)]
    public Task Ignored_member_keeps_what_the_events_gave_it(int snapshotEvery) => CheckAsync<Ignoring>(
        snapshotEvery, [new Start(7), new Add(7, [1, 2]), new Add(7, [3])], cart => Assert.Equal(6, cart!.Sum));

    [Theory, InlineData(0), InlineData(2)]
    public Task ShouldDelete_ends_the_state(int snapshotEvery) =>
        CheckAsync<Deletable>(snapshotEvery, [new Start(7), new Add(7, [1]), new Add(7, [0])], Assert.Null);

    [Fact]
    public Task Deleted_aggregate_can_be_created_again() => CheckAsync<Deletable>(
        2, [new Start(7), new Add(7, [5, 0]), new Start(7), new Add(7, [2])], cart => Assert.Equal(2, cart!.Sum));

    [Fact]
    public async Task Fold_gets_the_same_context_in_a_decision_and_from_the_journal()
    {
        await using var book = await Builder<Noting>(snapshotEvery: 0).OpenAsync();
        await book.Send(new Start(7));
        await book.Send(new Add(7, [1, 2]));
        await book.Send(new Add(7, [3]));
        var recorded = await book.Streams.ReadAsync(new StreamId("noting/7")).ToListAsync();

        var cached = (await book.ReadAsync<Noting>(7)).State!;
        var folded = (await book.ReadAsync<Noting>(7, new StreamVersion(3))).State!;

        Assert.Equal(recorded.Select(each => Noting.Describe(new(each.Stream, each.Version, each.Metadata))), cached.Notes);
        Assert.Equal(cached.Notes.Take(3), folded.Notes);
    }

    [Fact]
    public async Task Stream_without_its_opening_event_starts_from_the_parameterless_constructor()
    {
        EventData[] stored = [new("carts.added", """{"count":4}"""u8.ToArray())];
        await using (var imported = await new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
            .OpenAsync())
            await imported.Streams.AppendAsync(new StreamId("deletable/7"), ExpectedVersion.Any, stored, Books.NewId());
        await using var book = await Builder<Deletable>(snapshotEvery: 0).OpenAsync();

        await book.Send(new Add(7, [1]));

        Assert.Equal(5, (await book.ReadAsync<Deletable>(7)).State!.Sum);
    }

    [Fact]
    public async Task Truncated_aggregate_keeps_its_snapshot_when_conventions_change_its_fold()
    {
        var released = new Upgrading.ReleasedBook(builder => builder.Configure(options => options.Partitions = 1));
        await using (var before = await Released<Before.Tally>().OpenAsync())
        {
            await before.Send(new Start(7));
            for (var count = 1; count <= 6; count++)
                await before.Send(new Add(7, [count]));
            await Upgrading.ReleasedBook.TruncateAsync(before);
        }
        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await Released<After.Tally>().OpenAsync());
        await using var book = await Shapes.Acceptances.Accepting(Released<After.Tally>(), refusal).OpenAsync();

        Assert.True((await book.ReadAsync<After.Tally>(7)).State is { Id: 7, Sum: 21, Version: 7 });
        await book.Send(new Add(7, [100]));
        Assert.True((await book.ReadAsync<After.Tally>(7)).State is { Id: 7, Sum: 121, Version: 8 });

        DaybookBuilder Released<TCart>()
            where TCart : class => released.Builder().AddHandlers(typeof(Handlers<TCart>));
    }

    [Fact]
    public async Task Deleted_aggregate_is_truncated_and_stays_deleted_until_it_is_created_again()
    {
        var released = new Upgrading.ReleasedBook(builder =>
            builder.AddHandlers(typeof(Handlers<Deletable>)).Configure(options => options.Partitions = 1));
        await using (var first = await released.OpenAsync())
        {
            await first.Send(new Start(7));
            await first.Send(new Add(7, [5, 0]));
            await Upgrading.ReleasedBook.TruncateAsync(first);
            await Upgrading.ReleasedBook.TruncateAsync(first); // this cuts the snapshot too
        }
        await using (var second = await released.OpenAsync())
        {
            Assert.True(await second.ReadAsync<Deletable>(7) is { State: null, Version.Value: 3 });
            await second.Send(new Start(7));
            await second.Send(new Add(7, [2]));
        }
        await using var book = await released.OpenAsync();

        Assert.True(await book.ReadAsync<Deletable>(7) is { State.Sum: 2, Version.Value: 5 });
    }

    [Theory]
    [InlineData(typeof(Enveloped), "EventContext")]
    [InlineData(typeof(Evolving), "Evolve is never called")]
    [InlineData(typeof(Identified), "Identified.Number has no effect")]
    [InlineData(typeof(PrivatelyDeleted), "make it public")]
    public Task Convention_that_would_have_no_effect_is_refused(Type state, string remedy) =>
        Refused.WithAsync(typeof(Handlers<>).MakeGenericType(state), remedy);

    private async Task CheckAsync<TCart>(int snapshotEvery, object[] commands, Action<TCart?> check)
        where TCart : class
    {
        await using (var first = await Builder<TCart>(snapshotEvery).OpenAsync())
        {
            foreach (var command in commands)
                Assert.IsType<Outcome.Accepted>(await first.Send(command));
            check((await first.ReadAsync<TCart>(7)).State);
        }
        await using var book = await Builder<TCart>(snapshotEvery).OpenAsync();
        check((await book.ReadAsync<TCart>(7)).State);
    }

    private DaybookBuilder Builder<TCart>(int snapshotEvery)
        where TCart : class => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
        .AddHandlers(typeof(Handlers<TCart>)).Configure(options => options.SnapshotEvery = snapshotEvery);

    private abstract class Summing
    {
        public int Sum { get; set; }

        public void Apply(Started e) => Sum = 0;

        public void Apply(Added e) => Sum += e.Count;
    }

    private sealed class Counted : Summing
    {
        public int Id { get; private set; } = -1;

        public int Version { get; private set; }
    }

    private sealed class Marked : Summing
    {
        [Version]
        public long Revision { get; set; }

        public int Version { get; set; }
    }

    private sealed class Ignoring
    {
        [JsonIgnore]
        public int Sum { get; set; }

        public void Apply(Started e) => Sum = 0;

        public void Apply(Added e) => Sum += e.Count;
    }

    private sealed class Deletable()
    {
        public Deletable(Started e)
            : this()
        {
        }

        public int Sum { get; set; }

        public static bool ShouldDelete(Added e) => e.Count == 0;

        public void Apply(Added e) => Sum += e.Count;
    }

    private sealed class Noting
    {
        public List<string> Notes { get; } = [];

        public static string Describe(EventContext context) =>
            $"{context.Stream} {context.Version} {context.Metadata.Time:O} {context.Metadata.CommandId} {context.Metadata.CorrelationId}";

        public void Apply(Started e, EventContext context) => Notes.Add(Describe(context));

        public void Apply(Added e, EventContext context) => Notes.Add(Describe(context));
    }

    private sealed class Enveloped
    {
        public string? Owner { get; set; }

        public void Apply(IEvent<Started> e) => Owner = e.Data.Owner;
    }

    private sealed class Evolving : Summing
    {
        public void Evolve(object e) => Sum++;
    }

    private sealed class Identified : Summing
    {
        [Identity]
        public int Number { get; set; }
    }

    private sealed class PrivatelyDeleted : Summing
    {
        internal bool ShouldDelete(Added e) => e.Count > Sum;
    }

    private static class Before
    {
        public sealed class Tally : Summing
        {
            public int Id { get; set; } = -1;

            [JasperFxIgnore]
            public int Version { get; set; }
        }
    }

    private static class After
    {
        public sealed class Tally : Summing
        {
            public int Id { get; set; } = -1;

            public int Version { get; set; }
        }
    }
}
