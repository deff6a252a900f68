using System.Collections.Concurrent;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Tiering.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>A repartitioning waits for consumers that are behind, or refuses, so that they neither repeat nor miss events.</summary>
[Slow]
public sealed class LaggingConsumerTests : IDisposable
{
    private readonly JarBooks _books = new();
    private readonly ConcurrentQueue<(StreamId, StreamVersion)> _calls = new();
    private readonly TaskCompletionSource _isUp = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Dispose() => _books.Dispose();

    [Fact]
    public async Task Slow_reaction_is_waited_for_and_gets_each_event_once()
    {
        await using (var book = await OpenAsync(_books.Book()))
        {
            await JarBooks.FillAsync(book, 1);
            await Wait.UntilAsync(() => _calls.Count == JarBooks.Jars, "the reaction runs in all partitions");
            await JarBooks.FillAsync(book, Sip.Slow);
            var moving = book.Admin.RepartitionAsync(_books.Book("new"), 3).AsTask();
            await await Task.WhenAny(moving, Task.Delay(TimeSpan.FromSeconds(1)));
            Assert.False(moving.IsCompleted);
            _isUp.SetResult();
            await moving;
        }

        await using var moved = await OpenAsync(_books.Book("new").Configure(o => o.Partitions = 3));
        await moved.IdleAsync();

        Assert.Equal((2 * JarBooks.Jars, 2 * JarBooks.Jars), (_calls.Count, _calls.Distinct().Count()));
    }

    [Fact]
    public async Task Paused_reaction_and_idle_subscription_are_named_and_the_book_keeps_serving()
    {
        await using var book = await OpenAsync(_books.Book());
        await JarBooks.FillAsync(book, 1);
        await book.Streams.SubscribeAsync("audit").Take(2).Select(each => each.Recorded).ToListAsync();
        await book.Admin.PauseConsumerAsync("reaction:sip");
        await JarBooks.FillAsync(book, 1);

        var refusal = await RefusalAsync(book, _books.Book("new"));

        Assert.Contains("'subscription:audit' has no subscriber, 'reaction:sip' is paused", refusal, StringComparison.Ordinal);
        Assert.Contains("AllowRepeatedEvents()", refusal, StringComparison.Ordinal);
        await JarBooks.FillAsync(book, 1);
        await book.Admin.RepartitionAsync(_books.Book("new").AllowRepeatedEvents(), 3);
    }

    [Fact]
    public async Task Subscription_to_one_partition_must_finish_even_if_repetitions_are_allowed()
    {
        await using var book = await _books.Book().OpenAsync();
        for (var round = 0; round < 3; round++)
            await JarBooks.FillAsync(book, 1);
        var filter = new EventFilter { Partition = (await book.Streams.ReadAsync(new StreamId("jar/0")).FirstAsync()).Position.Partition };
        await book.Streams.SubscribeAsync("shard", filter).Take(2).Select(each => each.Recorded).ToListAsync();

        var refusal = await RefusalAsync(book, _books.Book("new").AllowRepeatedEvents());

        Assert.Contains("'subscription:shard' reads one partition", refusal, StringComparison.Ordinal);
        await book.Admin.RetireSubscriptionAsync("shard");
        await book.Admin.RepartitionAsync(_books.Book("new"), 3);
    }

    private static async Task<string> RefusalAsync(Book book, DaybookBuilder target) =>
        (await Assert.ThrowsAsync<DaybookException>(async () => await book.Admin.RepartitionAsync(target, 3))).Message;

    private ValueTask<Book> OpenAsync(DaybookBuilder builder) =>
        builder.AddReaction<Sip>().OpenAsync(new ServiceCollection().AddSingleton(this).BuildServiceProvider(), null);

    [Reaction("sip")]
    private sealed class Sip(LaggingConsumerTests test) : IReaction
    {
        public const int Slow = 7;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Filled;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            if (context.Event is Filled { By: Slow })
                await test._isUp.Task.WaitAsync(cancellationToken);
            test._calls.Enqueue((context.Recorded.Stream, context.Recorded.Version));
        }
    }
}
