using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Heads;

/// <summary>Flushes and merges runs without a journal, and compares them with a dictionary.</summary>
public sealed class HeadIndexTests : IDisposable
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly StreamTable _table = new() { Changes = { Limit = 1 } };
    private readonly SortedDictionary<string, List<(long Version, Location At)>> _streams = new(Comparer<string>.Create(HeadKeys.Compare));
    private readonly HeadIndexer _indexer;
    private long _offset;

    public HeadIndexTests() => _indexer = new(new TargetHeads(_ledgers, new LedgerOrigin()), HeadMemory.Default(Scheduler.ThreadPool));

    [Theory, InlineData(1, 0), InlineData(2, 150)]
    public async Task Lookups_listings_and_places_give_what_was_flushed(int seed, int padding)
    {
        var random = new Random(seed);
        string[] letters = ["a", "b", "é", "\uFF21", "\U0001F600"];
        string Name(int n) => $"{letters[n % 5]}/{new string('x', padding)}{letters[n / 5 % 5]}{n}{new string('y', padding / 5)}";
        for (var flush = 0; flush < 40; flush++)
            await FlushAsync(Enumerable.Range(0, random.Next(1, 1500)).Select(i => Name(random.Next(i % 3 == 0 ? 10 : 20_000))));

        Assert.InRange(_indexer.Open.Current.All.Count, 2, 12);
        Assert.Equal(padding > 0 ? 2 : 1, _indexer.Open.Current.All.Max(open => open.Run.Height));
        Assert.Equal(_indexer.Open.Current.All.Count, await _ledgers.ListAsync().CountAsync());
        Assert.Equal(0, _table.Count);
        using var cold = new OpenHeads(_ledgers, () => _indexer.Open.Current.Index, HeadMemory.Default(Scheduler.ThreadPool));
        foreach (var name in Enumerable.Range(0, 2000).Select(Name))
        {
            var expected = _streams.GetValueOrDefault(name)?[^1] ?? default;
            foreach (var open in new[] { cold, _indexer.Open })
                Assert.Equal(expected, await open.FindAsync(name, default) is var head ? (head.Version, head.Last) : default);
        }
        foreach (var prefix in letters.Append("").Append("c"))
        {
            var expected = _streams.Where(each => each.Key.StartsWith(prefix, StringComparison.Ordinal));
            Assert.Equal(expected.Select(each => (each.Key, each.Value[^1].Version)),
                await cold.ListAsync(_table, prefix, default).Select(each => (each.Name, each.Head.Version)).ToListAsync());
        }
        Assert.Equal(_streams[Name(3)][99..701], PlaceList.Between(await cold.Current.PlacesAsync(Name(3), 100, 700, default), 100, 700));
    }

    [Fact]
    public async Task Heads_that_only_a_replay_has_seen_are_completed_by_older_runs()
    {
        var snapshot = new Location(new LedgerId(1), 7, 24);
        _table.GetOrAdd("a").NoteSnapshot(1, snapshot);
        await FlushAsync(["a"]);
        for (var version = 2; version < 20; version++)
        {
            _table.GetOrAdd("a").Advance(version, snapshot with { Entry = (uint)(10 + version) });
            await _indexer.SpillAsync(_table, new JournalOffset(++_offset), default);

            var head = await _indexer.Open.FindAsync("a", default);
            Assert.Equal((version, snapshot), (head.Version, head.Snapshot));
        }
    }

    [Fact]
    public void Golden_bytes_of_a_head_and_of_places()
    {
        var at = new Location(new LedgerId(3), 200, 24);
        var head = new StoredHead(9, at, 0x0102030405060708, 5, at with { Entry = 2 })
        {
            IsComplete = true, State = new(8, 0x1112131415161718, "{}"u8.ToArray()),
        };
        using var encoder = new RecordEncoder();
        head.Write(encoder);
        Assert.Equal("0F091803C8010807060504030201051803020118171615141312117B7D", Convert.ToHexString(encoder.WrittenSpan));
        Assert.Equal(head with { State = null }, StoredHead.Read(encoder.WrittenMemory) with { State = null });

        encoder.Rewind(0);
        PlaceList.Write(encoder, [(5, at), (7, at with { Entry = 201, Byte = 30 }), (8, at with { Ledger = new LedgerId(4) })]);
        Assert.Equal("0B1803C80104011E111804C801", Convert.ToHexString(encoder.WrittenSpan));
    }

    [Fact]
    public async Task Golden_bytes_of_a_run()
    {
        await using var ledger = await _ledgers.CreateAsync();
        using var entries = new RunWriter(ledger, new Epoch(7), new RunSize(default, 2, 0), Scheduler.ThreadPool);
        using var writer = new HeadRunWriter(entries, seed: 42);
        writer.AddHead("wallet/ann"u8, [0xAA]);
        writer.AddHead("wallet/bob"u8, [0xBB]);
        writer.AddPlaces(HeadKeys.OfPlaces("a", 5, new byte[HeadKeys.MostBytes]), [0xCC]);
        writer.AddPlaces(HeadKeys.OfPlaces("a", 6, new byte[HeadKeys.MostBytes]), [0xDD]);
        Assert.Equal((new RunLayout(ledger.Id, 2, 0, 37, 1, 1, 32), 2, 1), await writer.EndAsync(default));
        await entries.CloseAsync("{}"u8.ToArray(), default);

        var run = new RunReader(_ledgers, new RunLayout(ledger.Id, 2, 0, 37, 1, 1, 32));
        Assert.Equal("000A77616C6C65742F616E6E01AA" + "0703626F6201BB" + "000BFF6100000000000000000602CCDD",
            Convert.ToHexString(BlockCompression.ItemsOf(await run.ReadAsync(0, default)).Span));
        Assert.Equal("0000", Convert.ToHexString(RunBlock.BodyOf(await run.ReadAsync(2, default), RecordKind.RunKeys).Span));
        Assert.Equal(0xD32D2F6499D75791UL, HeadKeys.Hash("wallet/ann"u8, 42));
        Assert.True((await run.ReadFilterAsync(default)).MayContain(0xD32D2F6499D75791UL));
    }

    public void Dispose() => _indexer.Dispose();

    private async Task FlushAsync(IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            await _indexer.Open.ResolveAsync(_table, [name], default);
            var (head, at) = (_table.GetOrAdd(name), new Location(new LedgerId(1 + ++_offset / 5000), (uint)(_offset % 5000 / 3), 24));
            head.Advance(head.Version + 1, at);
            (_streams.TryGetValue(name, out var places) ? places : _streams[name] = []).Add((places?.Count + 1 ?? 1, at));
        }
        await _indexer.SpillAsync(_table, new JournalOffset(_offset), default);
    }
}
