using System.Collections.Immutable;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Servers;

namespace Daybook.Core.Tests.States;

/// <summary>Snapshots of a state that grows with every event take space in proportion to the events.</summary>
public sealed class SnapshotSpacingTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private readonly LogLines _log = new();

    [Fact]
    public async Task Small_state_follows_the_option()
    {
        await AddAsync(events: 50, bytesEach: 10);
        Assert.Equal([10, 20, 30, 40, 50], await SnapshotVersionsAsync());
    }

    [Theory, InlineData(1), InlineData(10)]
    public async Task Large_state_waits_until_its_stream_has_grown_by_half_even_across_restarts(int runs)
    {
        for (var run = 0; run < runs; run++)
            await AddAsync(events: 200 / runs, bytesEach: 1000);
        var versions = await SnapshotVersionsAsync();
        Assert.Equal(7, versions.Count);
        Assert.All(versions.Zip(versions.Skip(1)), pair => Assert.InRange(pair.Second - (pair.First * 3 / 2), 0, 10));
    }

    [Theory]
    [InlineData(20, new string[0])]
    [InlineData(40, new[] { "takes" })]
    [InlineData(70, new[] { "takes", "gets" })]
    public async Task State_is_logged_once_near_the_size_of_a_record_and_once_above_it(int events, string[] verbs)
    {
        const string Start = "Warning: The state of catalog/all ";
        await AddAsync(events, bytesEach: 80, maxRecordBytes: 4096);
        Assert.Equal(verbs, _log.Lines.Where(line => line.StartsWith(Start, StringComparison.Ordinal)).Select(line => line.Split(' ')[5]));
    }

    private async Task AddAsync(int events, int bytesEach, int maxRecordBytes = 1024 * 1024)
    {
        await using var book = await new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records))
            .AddHandlers(typeof(Handlers)).Configure(o => (o.Partitions, o.SnapshotEvery, o.MaxRecordBytes) = (1, 10, maxRecordBytes))
            .OpenAsync(logging: _log);
        for (var i = 0; i < events; i++)
            Assert.IsType<Outcome.Accepted>(
                await book.SendAsync(new Add("all", new string('x', bytesEach)), new CommandId(Guid.NewGuid())));
    }

    private async Task<List<long>> SnapshotVersionsAsync()
    {
        var (manifest, versions) = (await new ManifestRecord(_records, "journals/0").ReadWholeAsync(default), new List<long>());
        await foreach (var entry in new JournalReader(_ledgers, "journals/0", manifest!).ReadAsync(default, new(long.MaxValue), default))
        {
            for (var record = entry.Records; record.MoveNext();)
            {
                if (record.Kind == RecordKind.Snapshot)
                    versions.Add(SnapshotRecord.Read(record.Body).Version);
            }
        }
        return versions;
    }

    private sealed record Add(string Catalog, string Item);

    [EventType("test.listed")]
    private sealed record Listed(string Item);

    private sealed record Catalog(ImmutableList<string> Items)
    {
        public static Catalog Create(Listed e) => new([e.Item]);

        public Catalog Apply(Listed e) => new(Items.Add(e.Item));
    }

    private static class Handlers
    {
        public static Decision Handle(Add c, Catalog? catalog) => Decision.Emit(new Listed(c.Item));
    }
}
