using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Streams;

/// <summary>Streams of many records, read from any version in either direction. What else the journal holds differs.</summary>
[Slow]
public sealed class LongStreamTests : IAsyncLifetime
{
    private const int Length = 3000;
    private static readonly StreamId s_stream = new("log/long");
    private readonly CountingStore _store = new();
    private Book _book = null!;

    public async Task InitializeAsync() =>
        _book = await Books.OpenAsync(_store, options: o => (o.Partitions, o.LedgerBytes) = (1, 1 << 20));

    public async Task DisposeAsync() => await _book.DisposeAsync();

    [Theory]
    [InlineData("alone", 600)]
    [InlineData("one of ten", 3000)]
    [InlineData("two bursts", 6000)]
    [InlineData("rare", int.MaxValue)]
    public async Task First_event_comes_after_a_part_of_the_journal_and_all_come_in_order(string pattern, int mostReads)
    {
        await WriteAsync(pattern);
        foreach (var from in new[] { 1, 2, 257, Length / 2, Length - 300, Length })
        {
            var before = _store.Read;
            var next = from;
            await foreach (var recorded in _book.Streams.ReadAsync(s_stream, new StreamVersion(from)))
            {
                if (next == from)
                    Assert.InRange(_store.Read - before, 0, mostReads);
                Assert.Equal((next, next), (recorded.Version.Value, BitConverter.ToInt32(recorded.Data.Span)));
                next++;
            }
            Assert.Equal(Length + 1, next);
        }
    }

    [Theory]
    [InlineData("one of ten")]
    [InlineData("two bursts")]
    public async Task Older_events_are_found_backwards_too(string pattern)
    {
        await WriteAsync(pattern);
        foreach (var from in new[] { 1, 700, Length, Length + 5 })
        {
            var next = Math.Min(from, Length);
            await foreach (var recorded in _book.Streams.ReadAsync(s_stream, new StreamVersion(from), ReadDirection.Backwards))
                Assert.Equal(next--, recorded.Version.Value);
            Assert.Equal(0, next);
        }
    }

    [Fact]
    public async Task T1_long_stream_that_only_transactions_of_other_partitions_write_to_is_read_in_order()
    {
        await using var book = await Books.OpenAsync(_store, options: o => o.Partitions = 4);
        await book.Insist(new Open("home", int.MaxValue));
        await book.Insist(new Open("away", int.MaxValue));
        await book.Insist(new Change("home", 2000));
        await Task.WhenAll(Enumerable.Range(0, 1000).Select(i => book.Insist(new Move("home", "away", 1))));
        var next = 1L;
        await foreach (var recorded in book.Streams.ReadAsync(new StreamId("wallet/away")))
            Assert.Equal(next++, recorded.Version.Value);
        Assert.Equal(1002, next);
    }

    private Task WriteAsync(string pattern) => pattern switch
    {
        "alone" => WriteAsync(1, Length, others: 0),
        "one of ten" => WriteAsync(1, Length, others: 9),
        "rare" => WriteAsync(1, Length, others: 60),
        _ => WriteBurstsAsync(),
    };

    private async Task WriteBurstsAsync()
    {
        await WriteAsync(1, Length / 2, others: 0);
        await OthersAsync(20_000);
        await WriteAsync((Length / 2) + 1, Length, others: 0);
    }

    private async Task WriteAsync(int first, int last, int others)
    {
        for (var version = first; version <= last; version++)
        {
            await AppendAsync(s_stream, version);
            await OthersAsync(others);
        }
    }

    private async Task OthersAsync(int count)
    {
        for (var i = 0; i < count; i++)
            await AppendAsync(new StreamId($"other/{i % 100}"), i);
    }

    private async Task AppendAsync(StreamId stream, int value)
    {
        var body = new byte[500];
        BitConverter.TryWriteBytes(body, value);
        Assert.IsType<Outcome.Accepted>(
            await _book.Streams.AppendAsync(stream, ExpectedVersion.Any, new[] { new EventData("test.value", body) }, Books.NewId()));
    }
}
