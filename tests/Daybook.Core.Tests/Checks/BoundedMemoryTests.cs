using Daybook.Core.Operations;
using Daybook.Core.Tests.Engine;
using Daybook.Diagnostics;
using Daybook.Files;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Checks;

/// <summary>Operations on a whole book give the same results when they can keep little in memory, and show their progress.</summary>
public sealed class BoundedMemoryTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(1000)]
    public async Task Release_check_finds_each_failing_fold_once(int recentStates)
    {
        await using var book = await new DaybookBuilder().UseMemory().AddAggregate<Steps>().Configure(o => o.Partitions = 1).OpenAsync();
        foreach (var walker in Enumerable.Range(0, 60).Select(i => i % 20))
        {
            var step = new EventData("steps.taken", walker % 5 == 0 ? "{\"by\":4}"u8.ToArray() : "{\"by\":1}"u8.ToArray());
            await book.Streams.AppendAsync(StreamId.For("steps", $"{walker}"), ExpectedVersion.Any, new[] { step }, Books.NewId());
        }
        var stricter = new DaybookBuilder().AddAggregate<FewSteps>().BuildModel();
        var fold = new StoredFold(stricter, isProjected: false, _ => null, recentStates);

        await foreach (var recorded in book.StoredEventsAsync())
            fold.Add(recorded);
        await fold.ReadRestAsync(book.Client.Partitions, lacksEvents: false, default);

        Assert.Equal(
            ["steps/0@3", "steps/10@3", "steps/15@3", "steps/5@3"],
            fold.Failures.Select(failure => $"{failure.Stream}@{failure.Version}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Tallies_survive_being_moved_to_a_file()
    {
        using var blocks = new TemporaryBlocks<int, long>(blockLength: 4, mostInMemory: 2);
        for (var i = 0; i < 300; i++)
            blocks.Get(i % 10)[i % 10 % 4] += i % 10;

        Assert.All(Enumerable.Range(0, 12), key => Assert.Equal(key < 10 ? key * 30 : 0, blocks.Get(key).Sum()));
    }

    [Fact]
    public void Progress_is_logged_once_for_each_interval()
    {
        var (log, time) = (new LogLines(), new ManualTime());
        var meter = new ProgressMeter(log, time, "The backup", "entries");
        for (var second = 1; second < 90; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            meter.Add(2);
        }

        Assert.Equal(
            ["Information: The backup is in progress: 60 entries in 30 s", "Information: The backup is in progress: 120 entries in 60 s"],
            log.Lines);
    }

    [EventType("steps.taken")]
    internal sealed record Taken(int By);

    internal sealed record Steps(int Count)
    {
        public static Steps Create(Taken e) => new(e.By);

        public Steps Apply(Taken e) => new(Count + e.By);
    }

    [Aggregate("steps")]
    internal sealed record FewSteps(int Count)
    {
        public static FewSteps Create(Taken e) => new(e.By);

        public FewSteps Apply(Taken e) => Count + e.By < 10 ? new(Count + e.By) : throw new InvalidOperationException("Too many.");
    }
}
