using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Tiering.Tests.Repartitioning;

public sealed class SealTests
{
    [Fact]
    public async Task F5_repartitioning_whose_lease_has_expired_does_not_fence_the_owner()
    {
        var (ledgers, records) = (new MemoryLedgerStore(), new MemoryCoordinator());
        await using var book = await new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records))
            .Configure(options => options.Partitions = 1).OpenAsync();
        await using var succession = await BookSuccession.PrepareAsync(records, default);
        records.Expire("succession");
        await using var journal = new SourceJournal(ledgers, records, default, HeadMemory.Default(Scheduling.Scheduler.ThreadPool));
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await journal.SealAsync(succession, default));
        Assert.Equal(ErrorCode.NotOwner, refused.Code);
        EventData[] events = [new("note", new byte[1])];
        Assert.IsType<Outcome.Accepted>(
            await book.Streams.AppendAsync(new StreamId("notes/1"), ExpectedVersion.Any, events, CommandId.From("note", "1")));
    }
}
