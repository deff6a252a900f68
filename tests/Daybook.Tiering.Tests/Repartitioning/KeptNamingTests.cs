using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>The ledgers of the new book say how it spells keys, for the case that its record is lost.</summary>
public sealed class KeptNamingTests
{
    [Theory]
    [InlineData(KeyNaming.Exact, false)]
    [InlineData(KeyNaming.Preview, true)]
    public async Task Record_and_ledgers_have_the_naming_of_the_old_book(KeyNaming naming, bool hasPreviewNames)
    {
        var (ledgers, records) = (new MemoryLedgerStore(), new MemoryCoordinator());
        await using (var book = await new DaybookBuilder().UseMemory().UseKeyNaming(naming).Configure(o => o.Partitions = 1).OpenAsync())
        {
            EventData[] events = [new("noted", default)];
            await book.Streams.AppendAsync(new StreamId("note/1"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
            await book.RepartitionAsync(new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records)), 2);
        }

        Assert.Equal(naming, (await NamingRecord.FindAsync(ledgers, records, default)).Naming.Chosen);
        foreach (var partition in (int[])[0, 1])
        {
            var manifest = await new ManifestRecord(records, BookKeys.Manifest(new PartitionId(partition))).ReadWholeAsync(default);
            var last = await ledgers.OpenAsync(manifest!.Ledgers[^1].Stored);
            Assert.Equal(hasPreviewNames, LedgerOrigin.TryRead(last.Metadata.Span)!.PreviewNames);
        }
    }
}
