using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Reading;

public sealed class ExtentTests
{
    [Fact]
    public async Task Measurements_wait_for_a_stored_record_whose_acknowledgement_is_late()
    {
        var ledgers = new FaultyLedgerStore(new MemoryLedgerStore());
        await using var book = await Books.OpenAsync(ledgers, new MemoryCoordinator(), o => o.Partitions = 1);
        await book.Send(new Open("a", 100));
        ledgers.HoldAcknowledgements();
        var change = book.Send(new Change("a", 5)).AsTask();
        await ledgers.WhenHeldAsync(1);

        var extent = book.Client.Transactions.Source().MeasureAsync(default, default).AsTask();
        var afterBoth = new InspectRequest<bool>(_ => true);
        book.OwnerOf(default).Post(afterBoth);
        await afterBoth.Task;
        Assert.False(extent.IsCompleted);
        ledgers.Release();

        var end = Assert.IsType<Outcome.Accepted>(await change).Position.Offset.Plus(1);
        Assert.Equal(end, (await extent).End);
    }
}
