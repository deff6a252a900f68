using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Partitions;

public sealed class BatchQueueTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void J1_journal_does_not_go_on_in_another_ledger_before_all_is_durable(bool isInFlight)
    {
        var batches = new BatchQueue(new LedgerId(1), default);
        batches.Open.Entry.Begin(RecordKind.End);
        batches.Open.Entry.Complete();
        if (isInFlight)
            batches.Seal(new Epoch(1));
        Assert.Throws<InvalidOperationException>(() => batches.Roll(new LedgerId(2)));
    }
}
