using System.Collections.Concurrent;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Each read of a journal makes new recorded events, and each decode a new body. So instances count both.</summary>
public sealed class SharedReadTests
{
    private const int Builds = 20, Commands = 200;

    private readonly ConcurrentQueue<ProjectedEvent> _applied = [];

    [Theory, InlineData(1), InlineData(8)]
    public async Task Builds_that_are_caught_up_share_each_read_and_decode(int partitions)
    {
        var random = new Random(1);

        var events = await RunAsync(partitions, number => Bells.Any(random, number));

        Assert.InRange(Instances(each => each.Recorded), events, 1.5 * events);
        Assert.InRange(Instances(each => each.Body), events, 1.5 * events);
    }

    [Fact]
    public async Task Each_build_gets_its_own_body_of_an_event_that_can_be_changed()
    {
        var events = await RunAsync(partitions: 4, number => new Tune(number));

        Assert.InRange(Instances(each => each.Recorded), events, 1.5 * events);
        Assert.Equal(Builds * events, Instances(each => each.Body));
    }

    private int Instances(Func<ProjectedEvent, object> part) => _applied.Select(part).Distinct(ReferenceEqualityComparer.Instance).Count();

    /// <returns>The number of events.</returns>
    private async Task<int> RunAsync(int partitions, Func<int, object> command)
    {
        await using var book = await new DaybookBuilder().UseMemory().Configure(o => o.Partitions = partitions)
            .AddHandlers(typeof(Bells)).AddHandlers(typeof(Tuning)).AddTwentyBuilds()
            .OpenAsync(new TwentyBuilds.Observer(_applied.Enqueue));
        var before = await SendAsync(book, command, first: 0); // builds that start late catch up alone
        _applied.Clear();

        var events = await SendAsync(book, command, first: Commands) - before;

        Assert.Equal(Builds * events, _applied.Count);
        Assert.Equal(0, book.Engine.Plan.Account.Holder("shared-steps").Bytes);
        return events;
    }

    /// <returns>The number of events in the book.</returns>
    private static async Task<int> SendAsync(Book book, Func<int, object> command, int first)
    {
        foreach (var some in Enumerable.Range(first, Commands).Chunk(20))
            await Task.WhenAll(some.Select(number => book.SendAsync(command(number), new CommandId(Guid.NewGuid())).AsTask()));
        await book.WaitUntilSettledAsync();
        return await book.Streams.ReadAllAsync().CountAsync();
    }

    [EventType("order.tuned")]
    private sealed record Tuned(List<int> Notes);

    private sealed record Tune(int Organ);

    private sealed record Organ
    {
        public static Organ Create(Tuned _) => new();
    }

    private static class Tuning
    {
        public static Decision Handle(Tune command, Organ? organ) => Decision.Emit(new Tuned([command.Organ]));
    }
}
