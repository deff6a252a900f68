using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Partitions;

public sealed class BookOwnershipTests
{
    private const int Rounds = 5000;

    [Fact]
    public async Task Lease_that_comes_when_the_time_to_wait_for_it_is_up_is_taken()
    {
        var (time, coordinator, readiness) = (
            new ManualTime(), new MemoryCoordinator { Scheduler = new InlineScheduler() }, new BookReadiness(Scheduler.ThreadPool));
        await using var storage = new Opening<StoredBook>(
            "store", _ => new(new StoredBook(new MemoryLedgerStore(), coordinator)), readiness, Scheduler.ThreadPool, time,
            NullLogger.Instance);
        storage.Start();
        for (var round = 0; round < Rounds; round++)
        {
            var held = await coordinator.AcquireAsync("partitions/0");
            await using var ownership = new BookOwnership(storage, readiness, Scheduler.ThreadPool, time);
            var acquiring = ownership.AcquireAsync(default).AsTask();
            time.Advance(await time.NextTimerAsync());
            await held.DisposeAsync();
            Assert.False((await acquiring).Lost.IsCancellationRequested);
        }
    }
}
