using Daybook.Testing.Faults;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Invariants;

/// <summary>Ledgers move without ever being nowhere.</summary>
[Slow]
public sealed class OffloadTests
{
    private const int Entries = 100; // in two objects, beside the index
    private readonly Attic _attic = new();

    [Theory, Soak]
    [InlineData(false)]
    [InlineData(true)]
    public async Task K5_crash_at_any_step_leaves_the_ledger_and_nothing_that_stays(bool isStepDone)
    {
        for (var step = 1; ; step += Tier.Size(3, soak: 1)) // a crash after one step is much like one before the next
        {
            var (attic, steps) = (new Attic(), new Steps());
            var ledger = await attic.WriteAsync(Entries);
            steps.EndAt(step, isStepDone);
            var ended = await Record.ExceptionAsync(() => MoveAsync(Stepped(attic, steps), ledger));
            await Attic.ExpectAsync(attic.Open(), ledger, Entries);
            if (ended is null)
                break;
            Assert.IsType<SimulatedCrashException>(ended);
            await MoveAsync(attic.Open(), ledger);
            await Attic.ExpectAsync(attic.Open(), ledger, Entries);
            Assert.Single(await attic.Open().ListAsync().ToListAsync());
            await ExpectObjectsAsync(attic, 3);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task K5_crash_while_a_ledger_is_deleted_leaves_nothing_once_that_is_repeated(bool isStepDone)
    {
        for (var step = 1; ; step++)
        {
            var (attic, steps) = (new Attic(), new Steps());
            var ledger = await attic.MoveAsync(Entries);
            steps.EndAt(step, isStepDone);
            var ended = await Record.ExceptionAsync(() => DeleteAsync(Stepped(attic, steps), ledger));
            var tiers = attic.Open();
            await DeleteAsync(tiers, ledger);
            Assert.Equal(ErrorCode.NoSuchLedger,
                (await Assert.ThrowsAsync<DaybookException>(async () => await tiers.OpenAsync(ledger))).Code);
            Assert.Empty(await tiers.ListAsync().ToListAsync());
            Assert.Empty(await attic.Coordinator.ListAsync("offloaded"));
            await ExpectObjectsAsync(attic, 0);
            if (ended is null)
                break;
        }
    }

    [Fact]
    public async Task K5_of_two_offloaders_one_wins()
    {
        var ledger = await _attic.WriteAsync(Entries);
        var held = new TaskCompletionSource();
        _attic.Under.Stuck = held.Task;
        var first = _attic.Open().Offload.CopyAsync(ledger, default).AsTask();
        _attic.Under.Stuck = null;
        Assert.True(await _attic.Open().Offload.CopyAsync(ledger, default));
        held.SetResult();
        Assert.False(await first);
        await _attic.Open().Offload.DropAsync(ledger, default);
        await Attic.ExpectAsync(_attic.Open(), ledger, Entries);
        await ExpectObjectsAsync(_attic, 3);
    }

    [Fact]
    public async Task K5_ledger_that_is_deleted_while_it_is_copied_stays_deleted()
    {
        var other = await _attic.MoveAsync(1);
        var ledger = await _attic.WriteAsync(Entries);
        var held = new TaskCompletionSource();
        _attic.Under.Stuck = held.Task;
        var tiers = _attic.Open();
        var copying = tiers.Offload.CopyAsync(ledger, default).AsTask();
        await tiers.DeleteAsync(ledger);
        held.SetResult();
        var gone = await Record.ExceptionAsync(async () => Assert.False(await copying));
        Assert.True(gone is null or DaybookException { Code: ErrorCode.NoSuchLedger });
        Assert.Equal([other], await tiers.ListAsync().ToListAsync());
        await tiers.OffloadAsync();
        await ExpectObjectsAsync(_attic, 2);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task K5_under_store_that_lies_gets_no_ledger(bool loses, bool changes)
    {
        await _attic.MoveAsync(1);
        var ledger = await _attic.WriteAsync(Entries);
        (_attic.Under.Loses, _attic.Under.Changes) = (_ => loses, _ => changes);
        var failure = await Assert.ThrowsAsync<DaybookException>(() => MoveAsync(_attic.Open(), ledger));
        Assert.Equal(loses ? ErrorCode.NoSuchObject : ErrorCode.Corrupted, failure.Code);
        Assert.True(await _attic.Open().Offload.IsKeptAsync(ledger, default));
        await Attic.ExpectAsync(_attic.Open(), ledger, Entries);
    }

    [Fact]
    public async Task K5_another_place_gets_no_ledger()
    {
        await _attic.MoveAsync(10);
        var ledger = await _attic.WriteAsync(10);
        var elsewhere = new TieredLedgerStore(_attic.Ledgers, _attic.Coordinator, new TieringOptions
        {
            UnderStore = new FolderUnderStore("not-mounted", new SimulatedFileSystem()),
        });
        var failure = await Assert.ThrowsAsync<DaybookException>(() => MoveAsync(elsewhere, ledger));
        Assert.Equal(ErrorCode.NoSuchObject, failure.Code);
        Assert.Contains("folder 'not-mounted'. If the right place is mounted", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task K8_only_a_ledger_whose_copy_is_whole_leaves_its_store()
    {
        var tiers = _attic.Open();
        var ledger = await _attic.WriteAsync(Entries);
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await tiers.Offload.DropAsync(ledger, default));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Equal($"Ledger {ledger} has no complete copy in memory; it stays in its original store.", refused.Message);

        await tiers.Offload.CopyAsync(ledger, default);
        _attic.Under.Changes = _ => true;
        var damaged = await Assert.ThrowsAsync<DaybookException>(async () => await tiers.Offload.DropAsync(ledger, default));
        Assert.Equal(ErrorCode.Corrupted, damaged.Code);
        Assert.True(await tiers.Offload.IsKeptAsync(ledger, default));
    }

    [Theory]
    [InlineData("index")]
    [InlineData("1")]
    public async Task K8_copy_that_lost_an_object_is_made_again_before_the_ledger_leaves(string lost)
    {
        var tiers = _attic.Open();
        var ledger = await _attic.WriteAsync(Entries);
        await tiers.Offload.CopyAsync(ledger, default);
        await foreach (var name in _attic.Under.ListAsync("").Where(name => name.EndsWith("/" + lost, StringComparison.Ordinal)))
            await _attic.Under.DeleteAsync(name);
        await tiers.Offload.DropAsync(ledger, default);
        await Attic.ExpectAsync(tiers, ledger, Entries);
        await ExpectObjectsAsync(_attic, 3);
    }

    private static TieredLedgerStore Stepped(Attic attic, Steps steps) =>
        new(new SteppedLedgers(attic.Ledgers, steps), new SteppedCoordinator(attic.Coordinator, steps), new TieringOptions
        {
            UnderStore = new SteppedUnderStore(attic.Under, steps),
            Time = attic.Time,
        });

    private static async Task MoveAsync(TieredLedgerStore tiers, LedgerId ledger)
    {
        if (!await tiers.Offload.IsKeptAsync(ledger, default))
            return;
        await tiers.Offload.CopyAsync(ledger, default);
        await tiers.Offload.DropAsync(ledger, default);
    }

    private static async Task DeleteAsync(TieredLedgerStore tiers, LedgerId ledger)
    {
        await tiers.DeleteAsync(ledger);
        await tiers.OffloadAsync();
    }

    /// <summary>Counts the objects of ledgers; beside them are those that mark the place and its owner.</summary>
    private static async Task ExpectObjectsAsync(Attic attic, int count)
    {
        var names = await attic.Under.ListAsync("").Where(name => name.Split('/') is not [_, "book" or "owner"]).ToListAsync();
        Assert.True(names.Count == count, string.Join('\n', names));
    }
}
