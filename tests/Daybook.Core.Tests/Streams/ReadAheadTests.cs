using System.Text;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;

namespace Daybook.Core.Tests.Streams;

/// <summary>Streams whose records are read from known places. The chain alone gives the expected result.</summary>
public sealed class ReadAheadTests
{
    private const string Stream = "wallet/ann";
    private readonly CountingStore _store = new();
    private readonly MemoryCoordinator _records = new();
    private JournalReader _journal = null!;
    private ScannedPlaces _places = null!;

    private EventStreamReader Reader => new(default, _journal) { Places = _places };

    [Theory, InlineData("whole"), InlineData("none"), InlineData("gaps"), InlineData("newer half"), InlineData("older half")]
    [InlineData("wrong versions"), InlineData("wrong places"), InlineData("deleted"), InlineData("repeated"), InlineData("failing")]
    public async Task Places_never_change_what_is_read(string places)
    {
        await WriteAsync(400, (book, i) => i % 3 == 0 ? TransferAsync(book, i) : AppendAsync(book, Stream, 1 + (i % 4)), partitions: 4);
        var (view, chain) = (_places.View, new EventStreamReader(default, _journal));
        var all = await TextsAsync(chain.ForwardsAsync(Stream, view, 1, default));
        Assert.Equal(view.Version, all.Count);
        Falsify(places);
        foreach (var (from, to) in new[] { (1, all.Count), (1, 1), (2, 5), (301, 302), (150, 700), (all.Count - 9, all.Count) })
        {
            Assert.Equal(all[(from - 1)..to], await TextsAsync(Reader.ForwardsAsync(Stream, view, from, to, default)));
            Assert.Equal(Enumerable.Reverse(all[..to]), await TextsAsync(Reader.BackwardsAsync(Stream, view, to, default)));
        }
    }

    [Fact]
    public async Task State_at_an_old_version_reads_only_the_records_up_to_it()
    {
        await WriteAsync(600, ScatterAsync);
        var (before, model) = (_store.Read, Books.Builder().BuildModel().Aggregate(typeof(Wallet)));
        Assert.Equal(new Wallet(39, int.MaxValue), model.Form.Open(await Reader.FoldAsync(Stream, _places.View, model, 40, default)));
        Assert.Equal(40, _store.Read - before);
    }

    [Fact]
    public async Task Records_that_are_newer_than_the_view_are_left_out()
    {
        await WriteAsync(50, (book, _) => AppendAsync(book, Stream));
        var view = _places.View with { Version = _places.All[29].Version, Last = _places.All[29].At };
        Assert.Equal(30, await Reader.ForwardsAsync(Stream, view, 1, default).CountAsync());
        Assert.Equal(30, await Reader.BackwardsAsync(Stream, view, long.MaxValue, default).CountAsync());
    }

    [Theory, InlineData(0, 1), InlineData(1, 1), InlineData(1, 40)]
    public async Task Short_walk_asks_for_no_places(int records, int eventsEach)
    {
        await WriteAsync(records, (book, _) => AppendAsync(book, Stream, eventsEach));
        Assert.Equal(1 + (records * eventsEach), await Reader.ForwardsAsync(Stream, _places.View, 1, default).CountAsync());
        Assert.Equal(1 + (records * eventsEach), await Reader.BackwardsAsync(Stream, _places.View, 100, default).CountAsync());
        Assert.Equal(0, _places.Lookups);
    }

    [Theory, InlineData(ReadDirection.Forwards, 17), InlineData(ReadDirection.Backwards, 1)]
    public async Task Read_starts_at_its_version_and_reads_little_ahead(ReadDirection direction, int mostEntries)
    {
        await WriteAsync(1000, ScatterAsync);
        var before = _store.Read;
        var events = direction == ReadDirection.Forwards
            ? Reader.ForwardsAsync(Stream, _places.View, 400, default)
            : Reader.BackwardsAsync(Stream, _places.View, 400, default);
        Assert.Equal(400, (await events.FirstAsync()).Version.Value);
        Assert.InRange(_store.Read - before, 1, mostEntries);
    }

    [Theory, InlineData(ReadDirection.Forwards), InlineData(ReadDirection.Backwards)]
    public async Task Whole_history_reads_each_entry_once(ReadDirection direction)
    {
        await WriteAsync(1499, ScatterAsync);
        var before = _store.Read;
        var events = direction == ReadDirection.Forwards
            ? Reader.ForwardsAsync(Stream, _places.View, 1, default)
            : Reader.BackwardsAsync(Stream, _places.View, 1500, default);
        Assert.Equal(1500, await events.CountAsync());
        Assert.InRange(_store.Read - before, 1500, 1500 + 64); // the walk before the first batch reads one range
        Assert.Equal(2, _places.Lookups);
    }

    [Fact]
    public async Task Batches_of_large_entries_are_bounded_by_their_bytes()
    {
        await WriteAsync(79, (book, _) => AppendAsync(book, Stream, bytes: 512 * 1024));
        var (before, seen) = (_store.Read, 0);
        await foreach (var _ in Reader.ForwardsAsync(Stream, _places.View, 1, default))
            Assert.InRange(_store.Read - before - ++seen, 0, 17); // 8 MiB, and the last record
        Assert.Equal(80, seen);
    }

    private static async Task<List<string>> TextsAsync(IAsyncEnumerable<RecordedEvent> events) =>
        await events.Select(e => $"{e.Version} {e.Position} {e.Metadata.CommandId} {Convert.ToHexString(e.Data.Span)}").ToListAsync();

    private static async Task TransferAsync(Book book, int index)
    {
        await book.Insist(new Open($"payer{index}", int.MaxValue));
        await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => book.Insist(new Move($"payer{index}", "ann", 0))));
    }

    private static async Task ScatterAsync(Book book, int index)
    {
        await AppendAsync(book, Stream);
        for (var i = 0; i < 2; i++)
            await book.Insist(new Open("other", index));
    }

    private static async Task AppendAsync(Book book, string stream, int events = 1, int bytes = 0)
    {
        var body = Encoding.UTF8.GetBytes("""{"by":1}""".PadRight(bytes));
        var data = Enumerable.Repeat(new EventData("test.changed", body), events).ToArray();
        Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(new StreamId(stream), ExpectedVersion.Any, data, Books.NewId()));
    }

    private void Falsify(string how)
    {
        var (all, random) = (_places.All, new Random(1));
        _places.Failure = how == "failing" ? new DaybookException(ErrorCode.Unavailable, "The index is away.") : null;
        _places.All = how switch
        {
            "none" => [],
            "gaps" => all.FindAll(_ => random.Next(3) == 0),
            "newer half" => all[(all.Count / 2)..],
            "older half" => all[..(all.Count / 2)],
            "wrong versions" => all.ConvertAll(place => place with { Version = place.Version + random.Next(2) }),
            "wrong places" => all.ConvertAll(place => place with
            {
                At = place.At with { Entry = place.At.Entry + (uint)random.Next(2), Byte = place.At.Byte + random.Next(2) },
            }),
            "deleted" => all.ConvertAll(place => place.Version > 500 ? place : place with { At = place.At with { Ledger = new(999) } }),
            "repeated" => [.. all.SelectMany(place => new[] { place, place })],
            _ => all,
        };
    }

    private async Task WriteAsync(int steps, Func<Book, int, Task> step, int partitions = 1)
    {
        await using (var book = await Books.OpenAsync(_store, _records,
            o => (o.Partitions, o.LedgerBytes, o.SnapshotEvery) = (partitions, 1 << 22, 0)))
        {
            await book.Insist(new Open("ann", int.MaxValue));
            for (var i = 0; i < steps; i++)
                await step(book, i);
        }
        var partition = new PartitionMap(partitions).Of(new StreamId(Stream));
        _journal = (await new StoredBook(_store, _records).ReadJournalAsync(partition, default))!.Reader;
        _places = await ScannedPlaces.OfAsync(_journal, Stream);
    }
}
