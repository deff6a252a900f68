using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>The budget is so small that the new partitions cannot keep their heads in memory while they are written.</summary>
public sealed class ManyStreamsTests
{
    private const int Streams = 6000;

    [Fact]
    public async Task Streams_continue_in_their_new_partitions()
    {
        var (ledgers, records) = (new MemoryLedgerStore(), new MemoryCoordinator());
        await using (var book = await Builder(new(), new(), partitions: 3).OpenAsync())
        {
            await AppendAsync(book, after: 0);
            await AppendAsync(book, after: 1);
            await book.RepartitionAsync(Builder(ledgers, records, partitions: 2), 2);
        }
        var manifests = await LedgerAudit.ReadManifestsAsync(records, default);
        Assert.All(manifests.Values, manifest => Assert.True(manifest.Heads!.Runs[^1].Last > 1));

        await using var repartitioned = await Builder(ledgers, records, partitions: 2).OpenAsync();
        await AppendAsync(repartitioned, after: 2);

        Assert.Equal(Streams, await repartitioned.Streams.StreamsAsync("note").CountAsync(stream => stream.Version.Value == 3));
        Assert.Equal(3, await repartitioned.Streams.ReadAsync(new StreamId("note/17")).CountAsync());
    }

    private static DaybookBuilder Builder(MemoryLedgerStore ledgers, MemoryCoordinator records, int partitions) =>
        new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records))
            .Configure(options => (options.Partitions, options.MemoryBudget) = (partitions, 16 << 20));

    private static async Task AppendAsync(Book book, long after)
    {
        var expected = after == 0 ? ExpectedVersion.NoStream : ExpectedVersion.Exactly(new StreamVersion(after));
        EventData[] events = [new("noted", "1"u8.ToArray())];
        foreach (var some in Enumerable.Range(0, Streams).Chunk(200))
        {
            await Task.WhenAll(some.Select(async i => Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(
                new StreamId($"note/{i}"), expected, events, CommandId.From($"{after}", $"{i}")))));
        }
    }
}
