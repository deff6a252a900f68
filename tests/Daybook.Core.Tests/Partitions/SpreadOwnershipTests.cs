using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Memory;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Partitions;

public sealed class SpreadOwnershipTests
{
    [Fact]
    public async Task Clients_try_again_when_an_owner_cannot_serve_what_was_agreed_on()
    {
        var scheduler = Scheduler.ThreadPool;
        await using var storage = new Opening<StoredBook>(
            "store", _ => new(new StoredBook(new MemoryLedgerStore(), new MemoryCoordinator())),
            new BookReadiness(scheduler), scheduler, TimeProvider.System, NullLogger.Instance);
        storage.Start();
        DaybookException? refusal = new(ErrorCode.InvalidArgument, "The plugin 'stock' is refused.");
        await using var ownership = new SpreadOwnership(
            storage, new BookAgreement((_, _, _) => refusal is null ? default : throw refusal, storage));

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await ownership.AcquireAsync(default));
        refusal = null;
        var owned = await ownership.AcquireAsync(default);

        Assert.Equal((true, "The plugin 'stock' is refused."), (refused.IsTransient, refused.Message));
        Assert.Same(storage.Value, owned.Storage);
    }
}
