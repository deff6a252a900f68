using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Quorums;
using Daybook.BookKeeper.Replication;
using Daybook.BookKeeper.Tests.Recovering;
using Daybook.BookKeeper.Wire;
using Daybook.Ledgers;

namespace Daybook.BookKeeper.Tests.Replication;

/// <summary>Bookies that are named in the metadata, but do not have all that they should.</summary>
public sealed class MissingCopiesTests
{
    [Theory]
    [InlineData(3, 3, true, 10)]
    [InlineData(3, 3, false, 10)]
    [InlineData(4, 3, true, 7)]
    [InlineData(5, 2, true, 4)]
    public async Task Entries_that_a_bookie_missed_are_counted_and_copied_to_it(int ensemble, int copies, bool isClosed, long missed)
    {
        var world = Written(new QuorumSizes(ensemble, copies, 2), 40, isClosed);
        Assert.Empty((await CheckAsync(world)).Missing);
        Drop(world, "b2", 10, 10);
        var before = world.Metadata.BytesOf(LedgerWorld.Ledger);

        Assert.Equal([new MissingCopies(new EntryId(0), "b2", missed, IsUnreachable: false)], (await CheckAsync(world)).Missing);
        var report = await RepairAsync(world);

        Assert.Equal((1, missed, true), (report.Ledgers, report.Entries, report.IsComplete));
        Assert.Equal(OldWriter.PayloadOf(11), world.Open("b2", 11).Payload.ToArray());
        Assert.Empty((await CheckAsync(world)).Missing);
        Assert.Equal(before, world.Metadata.BytesOf(LedgerWorld.Ledger));
        Assert.False(world.Bookies["b1"].IsFenced(LedgerWorld.Ledger));
    }

    [Fact]
    public async Task Entry_that_is_not_acknowledged_yet_is_not_missing()
    {
        var world = Written(new QuorumSizes(3, 3, 2), 5, isClosed: false);
        world.Store(5, 4, "b1");
        Assert.Empty((await CheckAsync(world)).Missing);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Copy_that_is_still_on_its_way_is_not_missing(bool isClosed)
    {
        var world = Written(new QuorumSizes(3, 3, 2), 5, isClosed);
        Drop(world, "b2", 3, 1);
        var check = new CopyAuditor(world.Services).CheckAsync(LedgerWorld.Ledger, readsAll: false, default).AsTask();
        world.Bookies.DeliverWhere(message => message.ToString() != "answer to list from b2");
        world.Store(3, 2, "b2");
        Assert.Empty((await RunAsync(world, new ValueTask<CopyCheck>(check))).Missing);
    }

    [Fact]
    public async Task Bookie_that_does_not_answer_is_reported_with_all_it_should_hold()
    {
        var world = Written(new QuorumSizes(4, 3, 2), 42, isClosed: true);
        var held = world.Bookies["b2"].EntriesOf(LedgerWorld.Ledger).Count;
        world.Bookies.Down.Add(new BookieId("b2"));

        Assert.Equal([new MissingCopies(new EntryId(0), "b2", held, IsUnreachable: true)], (await CheckAsync(world)).Missing);
        Assert.Equal(new BookieId("b2"), Assert.Single((await RepairAsync(world)).Failures).Error.Bookie);
    }

    [Fact]
    public async Task Open_ledger_whose_end_cannot_be_learned_is_not_called_complete()
    {
        var world = Written(new QuorumSizes(3, 3, 2), 5, isClosed: false);
        world.Bookies.Down.UnionWith(LedgerWorld.Named("b1", "b2"));

        Assert.Equal(["b1", "b2"], (await CheckAsync(world)).Missing.Select(each => each.Bookie));
        Assert.False((await RepairAsync(world)).IsComplete);
        Assert.False((await RepairAsync(world, only: new BookieId("b3"))).IsComplete);
    }

    [Fact]
    public async Task Bookie_that_never_answers_for_its_list_is_sampled_and_repaired_by_reading()
    {
        var world = Written(new QuorumSizes(3, 3, 2), 200, isClosed: true);
        world.Bookies["b2"].RefusesLists = BookieStatus.TimedOut;
        Drop(world, "b2", 100, 20);
        Drop(world, "b2", 1, 1);
        var auditor = new CopyAuditor(world.Services);

        var sampled = await RunAsync(world, auditor.CheckAsync(LedgerWorld.Ledger, readsAll: false, default));
        Assert.Equal((true, 3L), (sampled.IsSampled, Assert.Single(sampled.Missing).Entries));
        var again = auditor.CheckAsync(LedgerWorld.Ledger, readsAll: true, default).AsTask();
        world.Bookies.DeliverWhere(message => message.ToString() != "list at b2");
        Assert.True(again.IsCompleted, "it does not wait for the list a second time");
        Assert.Equal(21, Assert.Single((await again).Missing).Entries);
        Assert.Equal(21, (await RepairAsync(world)).Entries);
    }

    [Fact]
    public async Task Read_only_bookie_that_lost_its_data_is_refilled_and_its_open_ledger_must_be_closed()
    {
        var world = Written(new QuorumSizes(3, 3, 2), 10, isClosed: false);
        world.Bookies["b2"].Wipe();
        (world.Bookies["b2"].IsReadOnly, world.Bookies["b2"].RefusesLists) = (true, BookieStatus.UnknownLedgerState);

        var report = await RepairAsync(world);
        Assert.Equal((9L, LedgerWorld.Ledger), (report.Entries, Assert.Single(report.LeftOpen)));
        Assert.True((await RepairAsync(world, recovers: true)).IsComplete);
        Assert.Equal((LedgerState.Closed, 10), (world.Now.State, world.Bookies["b2"].EntriesOf(LedgerWorld.Ledger).Count));
    }

    [Fact]
    public async Task Ledger_that_was_created_on_too_few_bookies_gets_its_further_copy_once_it_is_closed()
    {
        var world = Written(new QuorumSizes(2, 2, 2), 10, isClosed: false);
        world.Metadata.Put(world.Now with { Source = null, Custom = world.Now.Custom.Add(SmallLedger.WantedCopies, "3"u8.ToArray()) });
        Assert.Equal([new MissingCopies(new EntryId(0), null, 9, IsUnreachable: false)], (await CheckAsync(world)).Missing);
        Assert.Equal([LedgerWorld.Ledger], (await RepairAsync(world)).LeftOpen);
        var alone = await RepairAsync(world, recovers: true);
        Assert.Equal(BookKeeperError.NotEnoughBookies, Assert.Single(alone.Failures).Error.Error);

        world.Selection.Candidates.Add(new BookieId("n1"));
        var report = await RepairAsync(world);

        Assert.Equal((10L, true), (report.Entries, report.IsComplete));
        Assert.Equal((new QuorumSizes(3, 3, 2), "b1,b2,n1"), (world.Now.Sizes, string.Join(',', world.Now.Current.Bookies)));
        Assert.Equal(OldWriter.PayloadOf(9), world.Open("n1", 9).Payload.ToArray());
        Assert.Empty((await CheckAsync(world)).Missing);
    }

    [Fact]
    public async Task Entry_that_no_bookie_has_is_a_failure_that_names_it()
    {
        var world = Written(new QuorumSizes(2, 2, 2), 5, isClosed: true);
        Drop(world, "b1", 3, 1);
        Drop(world, "b2", 3, 1);
        Assert.Equal([3L, 3L], (await RepairAsync(world)).Failures.Select(each => each.Error.Entry!.Value.Value));
    }

    private static LedgerWorld Written(QuorumSizes sizes, int entries, bool isClosed)
    {
        var world = new LedgerWorld(sizes);
        for (var entry = 0; entry < entries; entry++)
            world.Store(entry, entry - 1, [.. Enumerable.Range(entry, sizes.Write).Select(copy => $"b{copy % sizes.Ensemble + 1}")]);
        if (isClosed)
            world.Metadata.Put(world.Now.Close(new EntryId(entries - 1), OldWriter.LengthOf(entries - 1)));
        return world;
    }

    private static void Drop(LedgerWorld world, string bookie, int first, int count)
    {
        foreach (var entry in Enumerable.Range(first, count))
            world.Bookies[bookie].EntriesOf(LedgerWorld.Ledger).Remove(entry);
    }

    private static Task<CopyCheck> CheckAsync(LedgerWorld world) =>
        RunAsync(world, new CopyAuditor(world.Services).CheckAsync(LedgerWorld.Ledger, readsAll: false, default));

    private static Task<RepairReport> RepairAsync(LedgerWorld world, BookieId? only = null, bool recovers = false) => RunAsync(world,
        new LedgerRepair(world.Services, new CopyAuditor(world.Services), only, new() { RecoverOpenLedgers = recovers }).RunAsync(default));

    private static async Task<T> RunAsync<T>(LedgerWorld world, ValueTask<T> work)
    {
        world.Bookies.DeliverAll();
        Assert.True(work.IsCompleted, "it waits for nothing");
        return await work;
    }
}
