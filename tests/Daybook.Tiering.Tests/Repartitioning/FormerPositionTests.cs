using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Readers of a book that got another number of partitions.</summary>
public sealed class FormerPositionTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact]
    public async Task Reader_goes_on_from_a_position_of_the_former_book_and_misses_nothing()
    {
        var (read, unread) = (new List<BookEvent>(), new HashSet<(StreamId, StreamVersion)>());
        BookPosition end;
        await using (var book = await _books.Book().OpenAsync())
        {
            for (var i = 0; i < 50; i++)
                await JarBooks.FillAsync(book, 1);
            await foreach (var found in book.Streams.ReadAllAsync())
            {
                read.Add(found);
                unread.Add((found.Recorded.Stream, found.Recorded.Version));
            }
            end = await book.Streams.HeadAsync();
            await book.RepartitionAsync(_books.Book("new"), 7);
        }
        await using var repartitioned = await _books.Book("new").Configure(o => o.Partitions = 7).OpenAsync();
        Assert.Empty(await repartitioned.Streams.ReadAllAsync(end).ToListAsync());
        foreach (var next in read.Take(read.Count / 2))
            unread.Remove((next.Recorded.Stream, next.Recorded.Version));
        await foreach (var found in repartitioned.Streams.ReadAllAsync(read[(read.Count / 2) - 1].Checkpoint))
            unread.Remove((found.Recorded.Stream, found.Recorded.Version));
        Assert.Empty(unread);
    }

    [Fact]
    public async Task Subscription_with_a_name_goes_on()
    {
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book, 3);
            await JarBooks.FillAsync(book, 4);
            await foreach (var delivered in book.Streams.SubscribeAsync("audit").Take(2 * JarBooks.Jars))
            {
                if (delivered.Recorded is { Stream.Value: "jar/0", Version.Value: 1 })
                    delivered.Park("strange");
            }
            await book.RepartitionAsync(_books.Book("new").AllowRepeatedEvents(), 2);
        }
        await using var repartitioned = await _books.Book("new").Configure(o => o.Partitions = 2).OpenAsync();
        var parked = Assert.Single(await repartitioned.Streams.ParkedAsync("audit"));
        await repartitioned.Streams.ReplayAsync(parked);
        var replayed = await repartitioned.Streams.SubscribeAsync("audit")
            .FirstAsync(delivered => delivered.Recorded is { Stream.Value: "jar/0", Version.Value: 1 });
        Assert.Equal(3, ((Filled)replayed.Deserialize()).By);
    }

    public void Dispose() => _books.Dispose();
}
