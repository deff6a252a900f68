using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Journals;
using Daybook.Memory;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Engine;

public sealed class LeaseTests
{
    private const string Lease = "partitions/0";
    private const string Manifest = "journals/0";

    [Fact]
    public async Task F1_old_owner_acknowledges_nothing_after_the_new_one_has_recovered()
    {
        var (ledgers, coordinator) = (new MemoryLedgerStore(), new MemoryCoordinator());
        await using var old = await Books.OpenAsync(ledgers, coordinator, One);
        await old.Send(new Open("a", 100));
        var opening = Books.OpenAsync(ledgers, coordinator, One).AsTask();
        coordinator.Expire(Lease, tellHolder: false);
        await using var next = await opening;
        await Assert.ThrowsAnyAsync<DaybookException>(async () =>
        {
            if (await old.Send(new Change("a", 1)) is Outcome.InDoubt doubt)
                throw new InDoubtException(ErrorCode.LedgerFenced, doubt.Cause);
        });
        Assert.Equal(0, await next.AmountOf("a"));
    }

    [Fact]
    public async Task F1_old_owner_that_has_not_noticed_its_loss_does_not_take_the_book_back()
    {
        var (ledgers, coordinator) = (new MemoryLedgerStore(), new MemoryCoordinator());
        await using var old = await Books.OpenAsync(ledgers, coordinator, One);
        await old.Send(new Open("a", 100));
        var first = old.Partitions[0].Epoch;
        var opening = Books.OpenAsync(ledgers, coordinator, One).AsTask();
        coordinator.Expire(Lease, tellHolder: false);
        await using var next = await opening;
        _ = await Record.ExceptionAsync(async () => await old.Send(new Change("a", 1))); // fenced
        var status = old.Partitions[0];
        while (status.Epoch == first
            || (status.Epoch is null && status.Error?.Contains("Another process owns", StringComparison.Ordinal) != true))
        {
            await Task.Yield();
            status = old.Partitions[0];
        }
        Assert.Null(status.Epoch);
    }

    [Fact]
    public async Task F4_nothing_is_answered_from_memory_while_the_lease_is_not_valid()
    {
        var coordinator = new DoubtfulCoordinator();
        await using var book = await Books.OpenAsync(coordinator: coordinator, options: One);
        var id = Books.NewId();
        await book.SendAsync(new Open("a", 100), id);
        coordinator.IsSure = false;
        Assert.Equal(ErrorCode.NotOwner, (await Assert.ThrowsAsync<DaybookException>(() => book.AmountOf("a"))).Code);
        Assert.Equal(ErrorCode.NotOwner, (await Assert.ThrowsAsync<DaybookException>(() => book.AmountOf("b"))).Code);
        Assert.Equal(ErrorCode.NotOwner,
            (await Assert.ThrowsAsync<DaybookException>(async () => await book.OutcomeOfAsync(Books.NewId()))).Code);
        // A command needs no lease to be safe: its append is what a later owner would have fenced.
        Assert.IsType<Outcome.Accepted>(await book.Send(new Change("a", 1)));
        coordinator.IsSure = true;
        Assert.Equal(1, await book.AmountOf("a"));
        Assert.NotNull(await book.OutcomeOfAsync(id));
    }

    [Fact]
    public async Task F4_a_read_that_waits_for_an_older_entry_is_not_answered_either()
    {
        var (ledgers, coordinator) = (new FaultyLedgerStore(new MemoryLedgerStore()), new DoubtfulCoordinator());
        await using var book = await Books.OpenAsync(ledgers, coordinator, One);
        await book.Send(new Open("a", 100));
        ledgers.HoldAcknowledgements();
        var change = book.Send(new Change("a", 1)).AsTask();
        await ledgers.WhenHeldAsync(1);
        coordinator.IsSure = false; // another owner may have written since the entry became durable
        var read = book.AmountOf("a");
        ledgers.Release();
        Assert.IsType<Outcome.Accepted>(await change);
        Assert.Equal(ErrorCode.NotOwner, (await Assert.ThrowsAsync<DaybookException>(() => read)).Code);
    }

    [Fact]
    public async Task F4_T8_no_transaction_is_decided_on_what_an_unsure_owner_remembers()
    {
        var coordinator = new DoubtfulCoordinator();
        await using var book = await Books.OpenAsync(coordinator: coordinator, options: options => options.Partitions = 2);
        var names = Enumerable.Range(0, 100).Select(i => $"{i}")
            .ToLookup(name => new PartitionMap(2).Of(StreamId.For("wallet", name)).Value);
        var (here, there) = (names[0].First(), names[1].First());
        await book.Send(new Open(here, 100));
        await book.Send(new Open(there, 100));
        coordinator.IsSure = false;
        Assert.Equal(ErrorCode.NotOwner,
            (await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Move(here, there, 1)))).Code);
        coordinator.IsSure = true;
        Assert.IsType<Outcome.Rejected>(await book.Send(new Move(here, there, 1)));
    }

    [Fact]
    public async Task F5_lost_lease_ends_the_ownership_and_the_next_lease_begins_another()
    {
        var coordinator = new MemoryCoordinator();
        await using var book = await Books.OpenAsync(coordinator: coordinator, options: One);
        await book.Send(new Open("a", 100));
        var before = Assert.Single(book.Partitions).Epoch;
        coordinator.Expire(Lease);
        Assert.IsType<Outcome.Accepted>(await book.Insist(new Change("a", 1)));
        while (Assert.Single(book.Partitions).Epoch is not { } epoch || epoch <= before)
            await Task.Yield();
        Assert.Equal(1, await book.AmountOf("a"));
    }

    [Fact]
    public async Task F5_holder_whose_lease_expired_before_its_takeover_does_not_fence_the_next_owner()
    {
        var (ledgers, records) = (new MemoryLedgerStore(), new MemoryCoordinator());
        var (leased, resumed, waitsAgain) = (NewSignal(), NewSignal(), NewSignal());
        await using var late = Books.Builder(ledgers, new InterruptedCoordinator(records) { Acquiring = PauseOnceAsync }, One).Start();
        await leased.Task;
        records.Expire(Lease);
        await using var next = await Books.OpenAsync(ledgers, records, One);
        await next.Send(new Open("a", 100));
        var manifest = await records.ReadAsync(Manifest);
        resumed.SetResult();
        await waitsAgain.Task;
        Assert.Equal(manifest!.Version, (await records.ReadAsync(Manifest))!.Version);
        Assert.IsType<Outcome.Accepted>(await next.Send(new Change("a", 1)));

        async Task<ILease> PauseOnceAsync(Task<ILease> acquiring)
        {
            if (resumed.Task.IsCompleted)
                waitsAgain.TrySetResult();
            var lease = await acquiring;
            leased.TrySetResult();
            await resumed.Task;
            return lease;
        }
    }

    [Fact]
    public async Task F5_holder_of_a_suspended_lease_takes_over_only_once_it_is_valid_again()
    {
        var coordinator = new DoubtfulCoordinator { IsSure = false };
        await using var book = Books.Builder(coordinator: coordinator, options: One).Start();
        while (book.Partitions[0] is { IsOwned: false } status && status.Error?.Contains("is not valid", StringComparison.Ordinal) != true)
            await Task.Yield();
        Assert.Null(await coordinator.ReadAsync(Manifest));
        coordinator.IsSure = true;
        Assert.IsType<Outcome.Accepted>(await book.Insist(new Open("a", 100)));
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static void One(DaybookOptions options) => options.Partitions = 1;
}
