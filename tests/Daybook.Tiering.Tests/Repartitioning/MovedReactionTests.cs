using System.Collections.Concurrent;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Tiering.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Reactions of a book that got another number of partitions.</summary>
[Slow]
public sealed class MovedReactionTests : IDisposable
{
    private const int Rounds = 50;

    private readonly JarBooks _books = new();

    public void Dispose() => _books.Dispose();

    [Fact]
    public async Task Reaction_goes_on_where_it_was()
    {
        var (total, last) = (JarBooks.Jars * Rounds, 0);
        await using (var book = await _books.Book().AddReaction<Nibble>().OpenAsync())
        {
            for (var i = 1; i < Rounds; i++)
                await JarBooks.FillAsync(book, 1);
            await book.IdleAsync();
            Assert.True(Nibble.Nibbled.Count >= total - JarBooks.Jars, "the reaction has caught up");
            await JarBooks.FillAsync(book, Nibble.Late);
            await book.RepartitionAsync(_books.Book("new").AllowRepeatedEvents(), 3);
            last = Nibble.Nibbled.Count;
        }
        Nibble.Waits.SetResult();
        await using var repartitioned = await _books.Book("new").Configure(o => o.Partitions = 3).AddReaction<Nibble>().OpenAsync();
        await repartitioned.IdleAsync();
        Assert.True(Nibble.Nibbled.Distinct().Count() >= total, "the reaction has seen all events");
        Assert.Equal(total - JarBooks.Jars, last);
        Assert.InRange(Nibble.Nibbled.Count, total, total + (total / 2)); // those since the last mark came again
    }

    [Theory, InlineData(8, 0), InlineData(3, 2)]
    public async Task Lagging_reaction_gets_no_event_from_before_its_start(int partitions, int thenPartitions)
    {
        var tasted = new Tasted();
        await using (var earlier = await _books.Book().OpenAsync())
            await JarBooks.FillAsync(earlier, 1);
        await using (var book = await OpenAsync(_books.Book()))
        {
            await JarBooks.FillAsync(book, 2);
            await book.RepartitionAsync(_books.Book($"{partitions}").AllowRepeatedEvents(), partitions);
        }
        if (thenPartitions > 0)
        {
            await using var between = await OpenAsync(With(partitions));
            await between.RepartitionAsync(_books.Book($"{thenPartitions}").AllowRepeatedEvents(), thenPartitions);
        }
        tasted.IsUp = true;
        await using var last = await OpenAsync(With(thenPartitions > 0 ? thenPartitions : partitions));
        foreach (var partition in last.Partitions.Where(partition => partition.Head?.Value > 0))
            await last.Projections.WaitForAsync("reaction:taste", new Position(partition.Partition, partition.Head!.Value.Plus(-1)));
        Assert.Equal(Enumerable.Repeat(2, JarBooks.Jars), tasted.Amounts);

        DaybookBuilder With(int count) => _books.Book($"{count}").Configure(o => o.Partitions = count);

        ValueTask<Book> OpenAsync(DaybookBuilder builder) =>
            builder.AddReaction<Taste>().OpenAsync(new ServiceCollection().AddSingleton(tasted).BuildServiceProvider(), null);
    }

    private sealed class Tasted
    {
        public bool IsUp { get; set; }

        public ConcurrentQueue<int> Amounts { get; } = new();
    }

    [Reaction("taste")]
    private sealed class Taste(Tasted tasted) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Filled;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            tasted.Amounts.Enqueue(tasted.IsUp ? ((Filled)context.Event).By : throw new IOException("The service is down."));
            return default;
        }
    }

    [Reaction("nibble")]
    internal sealed class Nibble : IReaction
    {
        public const int Late = 7;

        public static TaskCompletionSource Waits { get; } = new();

        public static ConcurrentQueue<(StreamId, StreamVersion)> Nibbled { get; } = new();

        public bool Concerns(ProjectedEvent projected) => projected.Body is Filled;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            if (context.Event is Filled { By: Late })
                await Waits.Task.WaitAsync(cancellationToken);
            Nibbled.Enqueue((context.Recorded.Stream, context.Recorded.Version));
        }
    }
}
