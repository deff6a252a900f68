using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Heads;

public sealed class SlowLoadTests
{
    private static Action<int>? s_folded;

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Load_that_no_timeout_ends_gives_its_turn_to_the_next()
    {
        await using (var first = await OpenAsync())
        {
            foreach (var key in "aaaaab")
                await first.Send(new Crawl($"{key}"));
        }
        await using var book = await OpenAsync();
        var (stuck, released) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        s_folded = steps =>
        {
            if (steps is > 1 and < 5)
                _time.Advance(TimeSpan.FromMilliseconds(400)); // no single event reaches the timeout
            else if (steps == 5 && stuck.TrySetResult())
                released.Task.Wait(2 * Wait.Limit);
        };
        async Task<int> StepsAsync(string key) => (await book.ReadAsync<Snail>(key)).State!.Steps;
        var slow = StepsAsync("a");
        try
        {
            await stuck.Task.WaitAsync(Wait.Limit);
            Assert.Equal(1, await StepsAsync("b").WaitAsync(Wait.Limit));
        }
        finally
        {
            s_folded = null;
            released.SetResult();
        }
        Assert.Equal(5, await slow.WaitAsync(Wait.Limit));
    }

    private ValueTask<Book> OpenAsync()
    {
        var builder = Books.Builder(
            _ledgers, _records, o => (o.Partitions, o.SnapshotEvery, o.HandlerTimeout) = (1, 0, TimeSpan.FromSeconds(1)));
        builder.Setup.UseSeams(_ => new() { Limits = limits => limits with { LoadsAtOnce = 1 } });
        return builder.AddHandlers(typeof(Snails)).OpenAsync(time: _time);
    }

    [EventType("snail.crawled")]
    public sealed record Crawled(int Steps);

    public sealed record Crawl(string Snail);

    public sealed record Snail
    {
        public Snail(int steps)
        {
            s_folded?.Invoke(steps);
            Steps = steps;
        }

        public int Steps { get; }

        public static Snail Create(Crawled e) => new(e.Steps);

        public Snail Apply(Crawled e) => new(Steps + e.Steps);
    }

    private static class Snails
    {
        public static Decision Handle(Crawl c, Snail? snail) => Decision.Emit(new Crawled(1));
    }
}
