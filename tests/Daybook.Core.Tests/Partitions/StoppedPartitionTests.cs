using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Partitions;

/// <summary>A partition cannot be taken over until its store is fixed.</summary>
public sealed class StoppedPartitionTests
{
    private const string Damage = "The ledger is damaged.";

    private readonly FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());
    private readonly MemoryCoordinator _coordinator = new();
    private readonly CommandId _id = Books.NewId();

    [Fact]
    public async Task J5_retry_of_a_recorded_command_is_in_doubt_and_a_new_command_gets_the_error()
    {
        await using var book = await Books.OpenAsync(_ledgers, _coordinator, o => o.Partitions = 1);
        var first = await book.SendAsync(new Open("a", 100), _id);
        _ledgers.ThrowFromReads = _ => new DaybookException(ErrorCode.Corrupted, Damage);
        book.StepDown(new DaybookException(ErrorCode.NotOwner, "It is asked to."));
        await StoppedAsync(book);

        var retry = Assert.IsType<Outcome.InDoubt>(await book.SendAsync(new Open("a", 100), _id));
        var error = await Assert.ThrowsAsync<DaybookException>(() => book.Send(new Open("b", 100)).AsTask());

        Assert.Contains(Damage, retry.Cause, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.Corrupted, error.Code);
        _ledgers.ThrowFromReads = null;
        await Wait.UntilAsync(() => book.Partitions[0].IsOwned, "the partition is owned again");
        Assert.Equal(first, await book.SendAsync(new Open("a", 100), _id));
    }

    [Fact]
    public async Task J5_retry_of_a_command_that_another_process_recorded_in_between_is_in_doubt()
    {
        await using var book = await Books.OpenAsync(_ledgers, _coordinator, o => o.Partitions = 1);
        await using (var other = Books.Builder(_ledgers, _coordinator, o => o.Partitions = 1).Start())
        {
            await other.Beginning.StandingBy;
            _coordinator.Expire("partitions/0");
            await other.ReadyAsync();
            Assert.IsType<Outcome.Accepted>(await other.SendAsync(new Open("a", 100), _id));
            _ledgers.ThrowFromReads = _ => new DaybookException(ErrorCode.Corrupted, Damage);
        }

        await StoppedAsync(book);

        Assert.IsType<Outcome.InDoubt>(await book.SendAsync(new Open("a", 100), _id));
    }

    private static Task StoppedAsync(Book book) => Wait.UntilAsync(
        async () => await Record.ExceptionAsync(() => book.AmountOf("a")) is DaybookException { Code: ErrorCode.Corrupted }
            && !book.Partitions[0].IsOwned,
        "the takeover has failed");
}
