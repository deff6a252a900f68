using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Core.Tests.Projections;

/// <summary>An ordered build decodes and folds a large batch on several threads, with the results of one.</summary>
public sealed class ConcurrentFoldTests
{
    private const int Events = 400;
    private const int Keys = 37;
    private const string Fold = "fold";
    private const string Decode = "decode";

    /// <summary>The threads that have done a step for the events of one command.</summary>
    private static readonly ConcurrentDictionary<(string Run, string Step), ConcurrentDictionary<int, bool>> s_threads = new();

    /// <summary>The events at which a step fails.</summary>
    private static readonly ConcurrentDictionary<(string Run, string Step), int[]> s_failing = new();

    [Fact]
    public async Task Build_folds_documents_on_several_threads_and_each_in_order()
    {
        await using var book = await OpenAsync<Hashes>();

        await AssertHashesAsync(book, await SendUntilSharedAsync(book, Fold));
    }

    [Fact]
    public async Task Several_threads_decode_a_batch_and_one_folds_it_if_the_class_has_a_field()
    {
        await using var book = await OpenAsync<HashesWithCache>();
        for (var round = 0; round < 5; round++)
        {
            var run = await SendUntilSharedAsync(book, Decode);

            Assert.Single(s_threads[(run, Fold)]);
            await AssertHashesAsync(book, run);
        }
    }

    [Theory]
    [InlineData(typeof(Hashes), true)]
    [InlineData(typeof(HashesWithConstant), true)]
    [InlineData(typeof(HashesWithService), false)]
    [InlineData(typeof(HashesWithInheritedService), false)]
    [InlineData(typeof(HashesWithCache), false)]
    public void Only_a_projection_without_fields_folds_concurrently(Type projection, bool expected) =>
        Assert.Equal(expected, OrderRule.Of(projection)!.FoldsConcurrently);

    /// <summary>The later failures are in other parts, some of which run first.</summary>
    [Theory]
    [InlineData(Fold)]
    [InlineData(Decode)]
    public async Task Build_parks_at_the_first_event_that_fails(string step)
    {
        await using var book = await OpenAsync<Hashes>();
        var run = Guid.NewGuid().ToString();
        s_failing[(run, step)] = [(4 * Keys) + 3, .. Enumerable.Range(5 * Keys, Keys), Events - 1];

        await SendAsync(book, run);

        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.ParkedAt is not null), "the build is parked");
        var parked = book.Projections.Status.Single(status => status.ParkedAt is not null).ParkedAt!;
        Assert.Equal((4 * Keys) + 4, parked.Version.Value);
        Assert.Null(await book.ReadModel<Hash>().AllowStale().GetAsync($"{run}/0"));
    }

    [Fact]
    public void All_parts_run_and_the_first_error_is_thrown()
    {
        var begun = 0;

        var error = Assert.Throws<InvalidOperationException>(() => ConcurrentParts.Run(8, part =>
        {
            Interlocked.Increment(ref begun);
            if (part is 3 or 6)
                throw new InvalidOperationException($"part {part}");
        }));

        Assert.Equal(("part 3", 8), (error.Message, begun));
    }

    private static ValueTask<Book> OpenAsync<TProjection>()
        where TProjection : class, IDocumentProjection<Hash>, new() =>
        new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).AddProjection<TProjection, Hash>().OpenAsync();

    private static async Task<Position> SendAsync(Book book, string run) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new CountUp(run), new CommandId(Guid.NewGuid()))).Position;

    /// <summary>Other tests may have all helpers, or the caller may finish before one wakes.</summary>
    private static async Task<string> SendUntilSharedAsync(Book book, string step)
    {
        var run = "";
        await Wait.UntilAsync(
            async () =>
            {
                run = Guid.NewGuid().ToString();
                await book.Projections.WaitForAsync("hashes", await SendAsync(book, run), Runs.Limit);
                return s_threads[(run, step)].Count > 1;
            },
            $"two threads {step} one batch");
        return run;
    }

    private static async Task AssertHashesAsync(Book book, string run)
    {
        foreach (var numbers in Enumerable.Range(0, Events).GroupBy(number => number % Keys))
            Assert.Equal(numbers.Aggregate(0, Mix), (await book.ReadModel<Hash>().GetAsync($"{run}/{numbers.Key}"))!.Value);
    }

    private static int Mix(int hash, int number) => unchecked((hash * 31) + number);

    /// <summary>Takes long enough for a helper to wake. The handler's own check of an event's round trip does not count.</summary>
    private static void Note(string run, string step, int number)
    {
        if (!RunnerJob.IsInsideProjection)
            return;
        s_threads.GetOrAdd((run, step), _ => new())[Environment.CurrentManagedThreadId] = true;
        Thread.SpinWait(300);
        if (s_failing.GetValueOrDefault((run, step))?.Contains(number) == true)
            throw new InvalidOperationException($"Event {number} fails.");
    }

    public sealed record CountUp(string Sequence);

    [EventType("test.counted-up")]
    public sealed record CountedUp
    {
        public CountedUp(string run, int number)
        {
            Run = run;
            Number = number;
            Note(run, Decode, number);
        }

        public string Run { get; }

        public int Number { get; }
    }

    public sealed record Sequence(int Last)
    {
        public static Sequence Create(CountedUp e) => new(e.Number);

        public Sequence Apply(CountedUp e) => this with { Last = e.Number };
    }

    public sealed record Hash(int Value);

    public static class Handlers
    {
        public static Decision Handle(CountUp c, Sequence? sequence) =>
            Decision.EmitAll(Enumerable.Range(0, Events).Select(number => new CountedUp(c.Sequence, number)));
    }

    [Projection("hashes", Order = ProjectionOrder.ByCommand)]
    public class Hashes : IDocumentProjection<Hash>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is CountedUp e ? [$"{e.Run}/{e.Number % Keys}"] : [];

        public Hash? Apply(string key, Hash? document, ProjectedEvent projected)
        {
            var counted = (CountedUp)projected.Body;
            Note(counted.Run, Fold, counted.Number);
            return new(Mix(document?.Value ?? 0, counted.Number));
        }
    }

    [Projection(Name)]
    public sealed class HashesWithConstant : Hashes
    {
        public const string Name = "hashes";
    }

    [Projection("hashes")]
    public class HashesWithService(TimeProvider time) : Hashes
    {
        public DateTimeOffset Now => time.GetUtcNow();
    }

    [Projection("hashes")]
    public sealed class HashesWithInheritedService(TimeProvider time) : HashesWithService(time);

    [Projection("hashes")]
    public sealed class HashesWithCache : Hashes
    {
        public static Dictionary<string, int> Cache { get; } = [];
    }
}
