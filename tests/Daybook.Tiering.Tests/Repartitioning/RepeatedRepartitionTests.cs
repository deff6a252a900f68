using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Subjects;
using Daybook.Tiering.Tests.Timers;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Records that name no aggregate go to several new partitions. Their copies must not multiply.</summary>
[Slow]
public sealed class RepeatedRepartitionTests : IAsyncLifetime
{
    /// <summary>Changes of the rule, of the count in both directions, and of both.</summary>
    private static readonly (string Rule, int Partitions)[] s_layouts =
        [("tenant", 4), ("spread", 4), ("spread", 3), ("spread", 11), ("spread", 2), ("tenant", 5), ("spread", 4)];

    private readonly Drips _drips = new();
    private readonly MemorySubjectKeyStore _keys = new();
    private int _books;

    public Task InitializeAsync() => _drips.OpenAsync(() => Builder("book", ("spread", 2)));

    public Task DisposeAsync() => _drips.DisposeAsync().AsTask();

    [Fact]
    public async Task Each_partition_has_the_end_of_a_timer_once_and_after_the_timer()
    {
        await _drips.SetAsync();
        foreach (var jar in Enumerable.Range(0, 20).Select(i => $"{i}"))
            await _drips.SendAsync(new Fill(jar, 1), new Drip(jar, 10, _drips.Now));
        await _drips.AwaitDueAsync();
        var ends = await _drips.Book.Streams.ReadAllAsync(filter: new EventFilter { Types = [EngineEvents.Ended] }).CountAsync();

        foreach (var layout in s_layouts)
        {
            await MoveAsync(layout);
            await _drips.AwaitDueAsync(); // an end before its timer would leave that due, and it would end again

            var found = await _drips.Book.Streams.ReadAllAsync(filter: new EventFilter { Types = [EngineEvents.Ended] }).ToListAsync();
            var counts = found.CountBy(e => e.Recorded.Position.Partition).Select(partition => partition.Value);
            Assert.Equal(Enumerable.Repeat(ends, layout.Partitions), counts);
        }
        Assert.Equal(Drips.Fired, await _drips.FireAsync());
    }

    [Fact]
    public async Task Failed_timer_is_parked_in_one_partition()
    {
        await _drips.SendAsync(new Fill("low", 1), new Tilt("low"));
        await _drips.ParkedAsync(1);

        foreach (var (rule, partitions) in s_layouts.Prepend(("spread", 6)))
        {
            await MoveAsync((rule, partitions));

            await Wait.UntilAsync(() => Runs().Count(HasStopped) == partitions, "the reaction has parked or caught up everywhere");
            Assert.Single(Runs(), run => run.State == ProjectionState.Parked);
        }
        await _drips.SendAsync(new Fill("low", 5));
        await MoveAsync(("tenant", 3));
        await _drips.Book.IdleAsync();
        Assert.Equal(0, await _drips.AmountOfAsync("low"));

        IEnumerable<ProjectionStatus> Runs() => _drips.Book.Projections.Status.Where(status => status.Projection == FailedTimers.Id);

        bool HasStopped(ProjectionStatus run) =>
            run.State == ProjectionState.Parked || run.Checkpoint == _drips.Book.Partitions[run.Partition.Value].Head;
    }

    [Fact]
    public async Task Each_partition_has_an_erasure_notice_once_and_after_the_events_of_its_subject()
    {
        await _drips.SendAsync([.. Enumerable.Range(0, 40).Select(i => new Label($"{i}", "Ann"))]);
        foreach (var subject in new[] { "label/1", "label/2" })
            await _drips.Book.PersonalData.ForgetAsync(new StreamId(subject));

        foreach (var layout in s_layouts)
        {
            await MoveAsync(layout);

            var partitions = (await _drips.Book.Streams.ReadAllAsync().ToListAsync()).ToLookup(e => e.Recorded.Position.Partition);
            Assert.Equal(layout.Partitions, partitions.Count);
            Assert.All(partitions, events => Assert.Equal(["label/1", "label/2"],
                events.SkipWhile(e => e.Recorded.Type != DataSubjectForgotten.Type)
                    .Select(e => (e.Deserialize() as DataSubjectForgotten)?.Subject)));
        }
    }

    [Fact]
    public async Task Outcomes_that_truncation_has_kept_do_not_multiply()
    {
        var commands = Tier.Size(10_000, soak: 40_000); // more than CopyNotes keeps in memory
        await FillAsync(commands);
        await MoveAsync(("tenant", 2));
        await _drips.TruncateAsync();
        await MoveAsync(("spread", 2));

        // Each is a decision and its end. The rest is what the truncation needed.
        Assert.All(_drips.Book.Partitions, partition => Assert.InRange(partition.Head!.Value.Value, 2 * commands, 2 * commands + 6000));
        await FillAsync(commands);
        Assert.Equal(commands / 10, await _drips.AmountOfAsync("3"));
        var stored = _drips.Book.Storage.Value!;
        var named = (await stored.ListLedgersAsync(default)).Select(each => each.Ledger);
        Assert.DoesNotContain(await FoundLedger.AllAsync(stored.Ledgers, default),
            ledger => ledger.Origin is { Purpose: LedgerPurpose.Heads } origin && origin.Epoch < _drips.Book.Partitions[0].Epoch
                && !named.Contains(ledger.Id));
    }

    private async Task FillAsync(int commands)
    {
        foreach (var some in Enumerable.Range(0, commands).Chunk(500))
        {
            var sent = some.Select(i => _drips.Book.SendAsync(new Fill($"{i % 10}", 1), CommandId.From("fill", $"{i}")).AsTask());
            Assert.All(await Task.WhenAll(sent), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        }
    }

    private async Task MoveAsync((string Rule, int Partitions) layout)
    {
        var name = $"book{++_books}";
        await _drips.Book.RepartitionAsync(Builder(name, layout), layout.Partitions);
        await _drips.OpenAsync(() => Builder(name, layout));
    }

    private DaybookBuilder Builder(string name, (string Rule, int Partitions) layout) => _drips.Place(name, layout.Partitions)
        .UsePlacement(PlacementRule.Parse(layout.Rule)).AddTimers().UseSubjectKeys(_keys).AddHandlers(typeof(LabelHandlers));

    internal sealed record Label(string Sticker, [PersonalData] string? Owner);

    [EventType("test.labelled")]
    internal sealed record Labelled([PersonalData] string? Owner);

    [Aggregate("label")]
    internal sealed record Sticker(string? Owner)
    {
        public static Sticker Create(Labelled e) => new(e.Owner);
    }

    private static class LabelHandlers
    {
        public static Decision Handle(Label c, Sticker? sticker) => Decision.Emit(new Labelled(c.Owner));
    }
}
