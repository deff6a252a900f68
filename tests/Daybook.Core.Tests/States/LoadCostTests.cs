using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Streams;
using Daybook.Memory;

namespace Daybook.Core.Tests.States;

/// <summary>Snapshots follow the cost of loading: how scattered the events are, and how large.</summary>
public sealed class LoadCostTests
{
    private readonly CountingStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Theory]
    [InlineData(0, 10, 200, 0)]
    [InlineData(40, 10, 200, 5)] // fewer, because the state is stored with its head
    [InlineData(40, 600, 200, 7)]
    [InlineData(40, 600, 0, 0)]
    [InlineData(0, 200_000, 200, 14)]
    [InlineData(0, 200_000, 0, 0)]
    public async Task Scattered_or_large_events_get_snapshots_early(int between, int bytes, int snapshotEvery, int snapshots)
    {
        await WriteAsync(between, bytes, snapshotEvery);
        Assert.InRange((await SnapshotVersionsAsync()).Count, snapshots * 3 / 4, snapshots);
    }

    [Fact]
    public async Task Large_state_is_not_rewritten_for_a_few_small_events()
    {
        await using (var book = await OpenAsync(200))
        {
            await book.Send(new Replace("a", new string('x', 100_000)));
            for (var i = 0; i < 60; i++)
            {
                await book.Send(new Touch("a"));
                await SeparateAsync(book, 40);
            }
        }
        await ReadAsync(200);
        Assert.Empty(await SnapshotVersionsAsync());
    }

    [Theory, InlineData(40, 600), InlineData(0, 50_000)]
    public async Task Costly_load_is_paid_for_once(int between, int bytes)
    {
        await WriteAsync(between, bytes, snapshotEvery: 0);
        await ReadAsync(snapshotEvery: 0);
        Assert.Empty(await SnapshotVersionsAsync());
        await ReadAsync(snapshotEvery: 200);
        Assert.Equal([60], await SnapshotVersionsAsync());
        await ReadAsync(snapshotEvery: 200);
        Assert.Equal([60], await SnapshotVersionsAsync());
    }

    [Fact]
    public async Task Cheap_load_writes_nothing()
    {
        await WriteAsync(between: 0, bytes: 10, snapshotEvery: 200);
        await ReadAsync(snapshotEvery: 200);
        Assert.Empty(await SnapshotVersionsAsync());
    }

    [Fact]
    public async Task Overwritten_state_loads_only_its_last_write()
    {
        await using (var book = await OpenAsync(200))
        {
            for (var i = 0; i < 20; i++)
                await book.Send(new Store("a", new string((char)('a' + i), 100_000)));
            await book.Send(new Store("a", null));
        }
        Assert.Empty(await SnapshotVersionsAsync());
        var journal = (await new StoredBook(_ledgers, _records).ReadJournalAsync(default, default))!.Reader;
        var (view, model) = ((await ScannedPlaces.OfAsync(journal, "slot/a")).View, Builder(200).BuildModel().Aggregate(typeof(Slot)));
        var (reader, before) = (new EventStreamReader(default, journal), _ledgers.Read);

        Assert.Equal(new Slot(new string('t', 100_000), true), model.Form.Open(await reader.FoldAsync("slot/a", view, model, 21, default)));

        Assert.Equal(2, _ledgers.Read - before);
        Assert.Equal(new Slot(new string('c', 100_000), false), model.Form.Open(await reader.FoldAsync("slot/a", view, model, 3, default)));
    }

    [Fact]
    public async Task Small_events_are_read_without_the_large_ones_before_them()
    {
        await WriteAsync(between: 0, bytes: 100_000, snapshotEvery: 0);
        await using (var book = await OpenAsync(0))
        {
            for (var i = 0; i < 5; i++)
                await book.Send(new Touch("a"));
        }
        var journal = (await new StoredBook(_ledgers, _records).ReadJournalAsync(default, default))!.Reader;
        var (view, before) = ((await ScannedPlaces.OfAsync(journal, "page/a")).View, _ledgers.Read);
        Assert.Equal(5, await new EventStreamReader(default, journal).ForwardsAsync("page/a", view, 61, default).CountAsync());
        Assert.Equal(5, _ledgers.Read - before);
    }

    private static async Task SeparateAsync(Book book, int entries)
    {
        for (var i = 0; i < entries; i++)
            await book.Streams.AppendAsync(new StreamId("log/other"), ExpectedVersion.Any, new[] { new EventData("test.x", new byte[1]) },
                Books.NewId());
    }

    private async Task WriteAsync(int between, int bytes, int snapshotEvery)
    {
        await using var book = await OpenAsync(snapshotEvery);
        for (var i = 0; i < 60; i++)
        {
            Assert.IsType<Outcome.Accepted>(await book.Send(new Replace("a", new string('x', bytes))));
            await SeparateAsync(book, between);
        }
    }

    private async Task ReadAsync(int snapshotEvery)
    {
        await using var book = await OpenAsync(snapshotEvery);
        for (var i = 0; i < 2; i++) // the second read waits for a snapshot that the first has caused
            Assert.NotNull((await book.ReadAsync<Page>("a")).State);
    }

    private ValueTask<Book> OpenAsync(int snapshotEvery) => Builder(snapshotEvery).OpenAsync();

    private DaybookBuilder Builder(int snapshotEvery) =>
        Books.Builder(_ledgers, _records, o => (o.Partitions, o.SnapshotEvery) = (1, snapshotEvery)).AddHandlers(typeof(Handlers));

    private async Task<List<long>> SnapshotVersionsAsync()
    {
        var (journal, versions) = (await new StoredBook(_ledgers, _records).ReadJournalAsync(default, default), new List<long>());
        await foreach (var entry in journal!.Reader.ReadAsync(default, new(long.MaxValue), default))
        {
            for (var record = entry.Records; record.MoveNext();)
            {
                if (record.Kind == RecordKind.Snapshot)
                    versions.Add(SnapshotRecord.Read(record.Body).Version);
            }
        }
        return versions;
    }

    private sealed record Replace(string Page, string Text);

    private sealed record Touch(string Page);

    private sealed record Store(string Slot, string? Text);

    [EventType("test.replaced")]
    private sealed record Replaced(string Text);

    [EventType("test.touched")]
    private sealed record Touched(int Times);

    private sealed record Page(string Text, int Touches)
    {
        public static Page Create(Replaced e) => new(e.Text, 0);

        public Page Apply(Replaced e) => this with { Text = e.Text };

        public Page Apply(Touched e) => this with { Touches = Touches + e.Times };
    }

    [Overwritten]
    private sealed record Slot(string Text, bool IsTouched)
    {
        public static Slot Create(Replaced e) => new(e.Text, false);

        public Slot Apply(Replaced e) => this with { Text = e.Text, IsTouched = false };

        public Slot Apply(Touched e) => this with { IsTouched = e.Times > 0 };
    }

    private static class Handlers
    {
        public static Decision Handle(Replace c, Page? page) => Decision.Emit(new Replaced(c.Text));

        public static Decision Handle(Touch c, Page page) => Decision.Emit(new Touched(1));

        public static Decision Handle(Store c, Slot? slot) =>
            c.Text is null ? Decision.Emit(new Touched(1)) : Decision.Emit(new Replaced(c.Text));
    }
}
