using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Testing.Faults;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Feeds;

/// <summary>A remote client reads the feed of a partition by long polls.</summary>
public sealed class RemoteFeedTests
{
    private readonly ManualTime _time = new();
    private readonly FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());

    [Fact]
    public async Task Read_that_outlasts_the_long_poll_is_still_answered()
    {
        await using var book = await OpenAsync();
        await book.Send(new Open("a", 100));
        var store = new TaskCompletionSource();
        _ledgers.StuckReads = store.Task;
        var reading = ReadAsync(book, default);
        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.False(reading.IsCompleted);
        store.SetResult();
        Assert.Equal(StreamId.For("wallet", "a"), Assert.Single((await reading).Events).Stream);
    }

    [Fact]
    public async Task Record_that_comes_during_the_long_poll_ends_it()
    {
        await using var book = await OpenAsync();
        var reading = ReadAsync(book, book.Partitions[0].Head!.Value);
        await book.Send(new Open("a", 100));
        Assert.Equal(StreamId.For("wallet", "a"), Assert.Single((await reading).Events).Stream);
    }

    [Fact]
    public async Task Long_poll_without_new_records_ends_with_an_empty_batch()
    {
        await using var book = await OpenAsync();
        var head = book.Partitions[0].Head!.Value;
        var reading = ReadAsync(book, head);
        _time.Advance(TimeSpan.FromSeconds(0.5));
        var batch = await reading;
        Assert.Empty(batch.Events);
        Assert.Equal(head, batch.Next);
    }

    private static Task<FeedBatch> ReadAsync(Book book, JournalOffset from) =>
        LoopbackNetwork.ClientOf(book).Partitions.ReadFeedAsync(default, from, 100, default).AsTask();

    private ValueTask<Book> OpenAsync() => Books.Builder(_ledgers, options: o => o.Partitions = 1).OpenAsync(time: _time);
}
