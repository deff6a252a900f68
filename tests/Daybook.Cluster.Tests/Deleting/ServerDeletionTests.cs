using Daybook.Cluster.Tests.Support;
using Daybook.Core.Log;
using Daybook.Servers.Debian;

namespace Daybook.Cluster.Tests.Deleting;

/// <summary>On a server, other processes can reach the book while it is deleted.</summary>
[Integration]
public abstract class ServerDeletionTests : DeletionTests
{
    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData("journals/0"), InlineData("journals/1"), InlineData("book/id")]
    public async Task Process_that_starts_before_the_tombstone_keeps_the_book(string step)
    {
        var place = await NewAsync();
        var id = await place.FillAsync(Load);

        var refusal = await Assert.ThrowsAsync<DaybookException>(
            () => DeleteInStepsAsync(place, id, key => key == step ? place.FillAsync(Load) : Task.CompletedTask));

        Assert.Equal(ErrorCode.AlreadyInUse, refusal.Code);
        await place.ExpectIntactAsync(Load);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Process_without_a_partition_counts_as_a_user_and_cannot_take_one_over_afterwards()
    {
        var place = await NewAsync();
        var id = await place.FillAsync(Load);
        await using var process = await place.AttachAsync();
        await using (await process.Coordinator.AcquireAsync("replicas/alive/one"))
            Assert.Contains($"in use by process {Environment.ProcessId}", await place.DeleteAsync(2, id), StringComparison.Ordinal);

        await place.DeleteAsync(0, id);

        await using var lease = await process.AcquireLeaseAsync(default, default);
        var takeover = new JournalTakeover(process.Ledgers, process.Coordinator, new(id, 2, default), new DaybookBuilder().Scheduler);
        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await takeover.RunAsync(lease, default));
        Assert.Contains("was deleted", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, await place.CountLedgersAsync());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Status_shows_the_address_of_the_process_that_blocks_a_deletion()
    {
        var place = await NewAsync();
        var id = await place.FillAsync(Load);
        await using var process = await place.AttachAsync();
        process.Advertise("127.0.0.1:11111");
        await using var lease = await process.AcquireLeaseAsync(default, default);

        await place.DeleteAsync(2, id);

        Assert.Contains($"{Environment.MachineName}  127.0.0.1:11111", await Tools.ExpectAsync(0, "status", "--book", place.Address),
            StringComparison.Ordinal);
    }
}
