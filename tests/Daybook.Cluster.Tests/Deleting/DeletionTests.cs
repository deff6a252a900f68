using System.Text;
using Daybook.Cluster.Tests.Books;
using Daybook.Cluster.Tests.Support;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Servers.Debian;

namespace Daybook.Cluster.Tests.Deleting;

/// <summary>What <c>daybook delete</c> does in every store.</summary>
[Integration]
public abstract class DeletionTests
{
    private protected PassingLoad Load { get; } = new(seed: 6);

    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_is_deleted_only_by_its_id_and_leaves_only_a_tombstone()
    {
        var place = await NewAsync();
        var id = await place.FillAsync(Load);
        await PutAsync(place, "some/later/feature", "value");
        await PutAsync(place, "top", "value");

        Assert.Equal((id, "current", await place.CountLedgersAsync()), await place.DryRunAsync());
        Assert.Contains("(OtherBook)", await place.DeleteAsync(2, Guid.NewGuid()), StringComparison.Ordinal);
        Assert.Contains("--id", await Tools.ExpectAsync(2, "delete", "--book", place.Address, "--yes"), StringComparison.Ordinal);
        await using (var book = await place.Book().OpenAsync())
        {
            Assert.Contains("(AlreadyInUse)", await place.DeleteAsync(2, id), StringComparison.Ordinal);
            await Load.ExpectOnceAsync(book);
        }
        await place.DeleteAsync(0, id);

        Assert.Contains("was deleted", await place.RefusalAsync(), StringComparison.Ordinal);
        Assert.Contains("was deleted", await Tools.ExpectAsync(2, "export", "--book", place.Address), StringComparison.Ordinal);
        await ExpectTombstoneAsync(place, $"promoted; deleted {id}");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Ended_books_of_two_repartitionings_are_deleted_and_their_successor_is_intact()
    {
        var (first, second, third) = (await NewAsync(), await NewAsync(), await NewAsync());
        var firstId = await first.FillAsync(Load);
        await first.RepartitionAsync(second, 3);
        var secondId = await second.FillAsync(Load, 3);
        await second.RepartitionAsync(third, 4);
        var kept = await third.CountLedgersAsync();

        Assert.Equal((firstId, "ended", await first.CountLedgersAsync()), await first.DryRunAsync());
        await first.DeleteAsync(2, secondId);
        await first.DeleteAsync(0, firstId);
        await second.DeleteAsync(0, secondId);

        await ExpectTombstoneAsync(first, $"promoted {secondId}; deleted {firstId}");
        Assert.Equal((0, kept), (await second.CountLedgersAsync(), await third.CountLedgersAsync()));
        await third.ExpectIntactAsync(Load, 4);
    }

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(2, false), InlineData(3, false), InlineData(4, true), InlineData(5, true), InlineData(6, true)]
    public async Task Interrupted_deletion_leaves_the_whole_book_or_none_and_can_be_repeated(int failingWrite, bool isDeleted)
    {
        var place = await NewAsync();
        var (id, writes) = (await place.FillAsync(Load), 0);

        await Assert.ThrowsAsync<IOException>(
            () => DeleteInStepsAsync(place, id, _ => ++writes == failingWrite ? throw new IOException() : Task.CompletedTask));

        if (isDeleted)
            Assert.Contains("was deleted", await place.RefusalAsync(), StringComparison.Ordinal);
        else
            await place.ExpectIntactAsync(Load);
        await place.DeleteAsync(0, id);
        await place.DeleteAsync(0, id);
        await ExpectTombstoneAsync(place, $"promoted; deleted {id}");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Move_that_was_killed_in_its_last_step_keeps_its_target_and_finishes_without_its_source()
    {
        var (from, to) = (await NewAsync(), await NewAsync());
        var id = await from.FillAsync(Load);
        await from.RepartitionAsync(to, 3);
        var next = (await to.DryRunAsync()).Id;
        await PutAsync(to, BookKeys.Id, $"a re-partitioning that has not ended, into {next}");

        Assert.Contains("Finish the move", await to.DeleteAsync(2, next), StringComparison.Ordinal);
        await from.DeleteAsync(0, id);
        await from.RepartitionAsync(to, 3);

        await to.ExpectIntactAsync(Load, 3);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Damaged_book_and_unfinished_restore_are_deleted()
    {
        using var backups = new TemporaryFolder();
        var (original, restored) = (await NewAsync(), await NewAsync());
        var id = await original.FillAsync(Load);
        await Tools.ExpectAsync(0, "backup", "--book", original.Address, "--to", backups.Path);
        await Tools.ExpectAsync(0, "restore", "--from", backups.Path, "--book", restored.Address);
        var copy = (await restored.DryRunAsync()).Id;
        await PutAsync(restored, BookKeys.Id, $"{NewBook.RestoreMarker}{copy}");

        await restored.DeleteAsync(0, copy);
        await original.ExpectIntactAsync(Load);
        await PutAsync(original, "journals/1", "damaged");
        await original.DeleteAsync(0, id);

        Assert.Contains("was deleted", await Tools.ExpectAsync(2, "restore", "--from", backups.Path, "--book", restored.Address),
            StringComparison.Ordinal);
        await ExpectTombstoneAsync(restored, $"promoted; deleted {copy}");
        await ExpectTombstoneAsync(original, $"promoted; deleted {id}");
    }

    private protected abstract Task<Location> NewAsync();

    private protected static async Task DeleteInStepsAsync(Location place, Guid id, Func<string, Task> beforeWrite)
    {
        await using var stores = await place.AttachAsync();
        await (stores with { Coordinator = new SteppedRecords(stores.Coordinator, beforeWrite) }).DeleteAsync(id, null, default);
    }

    private static async Task PutAsync(Location place, string key, string value)
    {
        await using var stores = await place.AttachAsync();
        await stores.Coordinator.PutAsync(key, Encoding.ASCII.GetBytes(value), (await stores.Coordinator.ReadAsync(key))?.Version, default);
    }

    private static async Task ExpectTombstoneAsync(Location place, string text)
    {
        Assert.Equal(0, await place.CountLedgersAsync());
        await using var stores = await place.AttachAsync();
        Assert.Equal(Encoding.ASCII.GetBytes(text), (await stores.Coordinator.ReadAsync(BookKeys.Id))!.Value.ToArray());
        Assert.Null(await stores.Coordinator.ReadAsync("some/later/feature") ?? await stores.Coordinator.ReadAsync("top"));
        Assert.Equal(["book/id", "book/naming", "book/partitions", "journals/0", "journals/1"],
            (await ((IRecordList)stores.Coordinator).ListAllAsync(default)).Order(StringComparer.Ordinal));
    }
}
