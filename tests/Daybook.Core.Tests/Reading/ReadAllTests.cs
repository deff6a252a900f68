using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Reading;

/// <summary>Reading the events of all streams up to the end.</summary>
public sealed class ReadAllTests : IAsyncLifetime
{
    private readonly ReadingBed _bed = new();
    private Book _book = null!;

    public async Task InitializeAsync() => _book = await _bed.OpenAsync();

    public async Task DisposeAsync() => await _book.DisposeAsync();

    [Fact]
    public async Task Events_of_all_partitions_come_once_and_each_stream_in_order()
    {
        await Task.WhenAll(Enumerable.Range(0, 3000).Select(i => ReadingBed.AppendAsync(_book, $"log/{i % 50}", 1 + (i % 3))));
        var seen = new Seen();
        await foreach (var next in _book.Streams.ReadAllAsync())
            seen.Add(next.Recorded);
        Assert.Equal(6000, seen.Count);
        Assert.Empty(await _book.Streams.ReadAllAsync(await _book.Streams.HeadAsync()).ToListAsync());
    }

    [Fact]
    public async Task Standby_that_cannot_ask_the_owner_fails_the_read_but_can_subscribe()
    {
        await ReadingBed.AppendAsync(_book, "log/1");
        await using var standby = _bed.StandBy();

        var all = await Assert.ThrowsAsync<DaybookException>(async () => await standby.Streams.ReadAllAsync().CountAsync());
        var head = await Assert.ThrowsAsync<DaybookException>(async () => await standby.Streams.HeadAsync());

        Assert.Equal(ErrorCode.Unavailable, all.Code);
        Assert.Equal(ErrorCode.Unavailable, head.Code);
        Assert.Equal("log/1", (await standby.Streams.SubscribeAsync().FirstAsync()).Recorded.Stream.Value);
    }

    [Fact]
    public async Task Reader_can_stop_after_any_event_and_go_on_there_even_within_a_record()
    {
        for (var i = 0; i < 30; i++)
            await ReadingBed.AppendAsync(_book, $"log/{i % 7}", 1 + (i % 4));
        var (seen, text) = (new Seen(), default(string));
        while (await _book.Streams.ReadAllAsync(text is null ? null : BookPosition.Parse(text))
            .FirstOrDefaultAsync() is { Recorded: not null } next)
        {
            seen.Add(next.Recorded);
            text = next.Checkpoint.ToString();
        }
        Assert.Equal(Enumerable.Range(0, 30).Sum(i => 1 + (i % 4)), seen.Count);
    }

    [Fact]
    public async Task Filter_lets_through_a_category_types_and_a_partition()
    {
        foreach (var (stream, type) in new[] { ("a/1", "x"), ("a/2", "y"), ("ab/1", "x"), ("a", "x"), ("b/a/1", "z") })
            await ReadingBed.AppendAsync(_book, stream, type: type);
        Assert.Equal(["a/1", "a/2"], await StreamsAsync(new EventFilter { Category = "a" }));
        Assert.Equal(["a/2", "b/a/1"], await StreamsAsync(new EventFilter { Types = ["y", "z"] }));
        Assert.Equal(["a/2"], await StreamsAsync(new EventFilter { Category = "a", Types = ["y", "z"] }));
        var parts = new List<string>();
        for (var i = 0; i < ReadingBed.Partitions; i++)
            parts.AddRange(await StreamsAsync(new EventFilter { Partition = new PartitionId(i) }));
        Assert.Equal(["a", "a/1", "a/2", "ab/1", "b/a/1"], parts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Body_is_deserialized_on_request_and_an_unknown_type_is_named()
    {
        await _book.Send(new Open("amy", 7));
        await ReadingBed.AppendAsync(_book, "log/1");
        var events = await _book.Streams.ReadAllAsync().ToListAsync();
        Assert.Equal(new Opened(7), events.Single(e => e.Recorded.Stream.Value == "wallet/amy").Deserialize());
        var unknown = Assert.Throws<DaybookException>(() => events.Single(e => e.Recorded.Stream.Value == "log/1").Deserialize());
        Assert.Equal(ErrorCode.UnknownType, unknown.Code);
        Assert.Contains("'test.log'", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task J10_position_of_another_book_is_refused()
    {
        await using var other = await new ReadingBed().OpenAsync();
        var error = await RefusedAsync(await other.Streams.HeadAsync());
        Assert.Equal(ErrorCode.OtherBook, error.Code);
    }

    [Fact]
    public async Task J10_position_beyond_the_head_is_refused()
    {
        await ReadingBed.AppendAsync(_book, "log/1");
        var beyond = BookPosition.Parse($"{await _book.Streams.HeadAsync()}1");
        var error = await RefusedAsync(beyond);
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains("beyond the head", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task J10_L21_position_before_a_truncation_is_refused_and_a_reader_without_one_begins_with_what_is_kept()
    {
        await ReadingBed.AppendAsync(_book, "log/1");
        var old = (await _book.Streams.ReadAllAsync().FirstAsync()).Checkpoint;
        await ReadingBed.TruncateAsync(_book);
        Assert.Equal(ErrorCode.Truncated, (await RefusedAsync(old)).Code);
        var kept = await _book.Streams.ReadAllAsync().ToListAsync();
        Assert.DoesNotContain(kept, e => e.Recorded.Stream.Value == "log/1");
        Assert.Equal(ReadingBed.Partitions, kept.Select(e => e.Recorded.Position.Partition).Distinct().Count());
    }

    [Theory]
    [InlineData("", null, 0, "category")]
    [InlineData("a/b", null, 0, "'a/b'")]
    [InlineData(null, "", 0, "Types")]
    [InlineData(null, null, 3, "partition 3")]
    public async Task J10_filter_that_no_event_can_pass_is_refused(string? category, string? type, int partition, string named)
    {
        var filter = new EventFilter { Category = category, Types = type is null ? null : [type], Partition = new PartitionId(partition) };
        var error = await Assert.ThrowsAsync<DaybookException>(() => _book.Streams.ReadAllAsync(filter: filter).ToListAsync().AsTask());
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(named, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Streams_of_a_category_are_listed_with_version_and_last_time()
    {
        var before = DateTimeOffset.UtcNow;
        for (var i = 0; i < 100; i++)
            await ReadingBed.AppendAsync(_book, $"log/{i % 30}", 2);
        await ReadingBed.AppendAsync(_book, "logbook/1");
        var listed = await _book.Streams.StreamsAsync("log").ToListAsync();
        Assert.Equal(Enumerable.Range(0, 30).Select(i => ($"log/{i}", i < 10 ? 8L : 6L)).Order(),
            listed.Select(s => (s.Stream.Value, s.Version.Value)).Order());
        Assert.All(listed, s => Assert.InRange(s.LastEventAt!.Value, before.AddMilliseconds(-1), DateTimeOffset.UtcNow));
        Assert.Empty(await _book.Streams.StreamsAsync("nothing").ToListAsync());
        Assert.Equal(ErrorCode.InvalidArgument,
            (await Assert.ThrowsAsync<DaybookException>(() => _book.Streams.StreamsAsync("a/b").ToListAsync().AsTask())).Code);
    }

    [Fact]
    public async Task Stream_whose_last_event_was_truncated_is_listed_without_its_time()
    {
        await ReadingBed.AppendAsync(_book, "log/1", 5);
        await ReadingBed.TruncateAsync(_book);
        Assert.Equal(new StreamSummary(new StreamId("log/1"), new StreamVersion(5), null),
            Assert.Single(await _book.Streams.StreamsAsync("log").ToListAsync()));
    }

    private async Task<string[]> StreamsAsync(EventFilter filter) =>
        [.. (await _book.Streams.ReadAllAsync(filter: filter).ToListAsync()).Select(e => e.Recorded.Stream.Value)
            .Order(StringComparer.Ordinal)];

    private async Task<DaybookException> RefusedAsync(BookPosition position) =>
        await Assert.ThrowsAsync<DaybookException>(() => _book.Streams.ReadAllAsync(position).ToListAsync().AsTask());
}
