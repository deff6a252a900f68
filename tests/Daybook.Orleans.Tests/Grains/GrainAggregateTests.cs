using Daybook.Orleans.Grains;
using Daybook.Orleans.Silo;
using Daybook.Scheduling;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Grains;

/// <summary>What an activation does with its aggregate when answers are lost and calls interleave.</summary>
public sealed class GrainAggregateTests
{
    [Fact]
    public async Task Write_of_unknown_outcome_is_sent_again_and_has_one_effect()
    {
        await using var book = await OpenAsync();
        var purse = PurseOf(book, new LossyBook(book) { Lost = 2 });
        await purse.RaiseAsync([new Changed(5)], default);
        Assert.Equal((5, 1), (purse.Known.State!.Coins, purse.Known.Version.Value));
        Assert.Equal(1, (await book.ReadAsync<Purse>("a")).Version.Value);
    }

    [Fact]
    public async Task Write_whose_outcome_stays_unknown_is_reported_and_shown_by_the_next_read()
    {
        await using var book = await OpenAsync();
        var purse = PurseOf(book, new LossyBook(book) { Lost = 3, RefusesAfterLoss = true });
        await Assert.ThrowsAsync<InDoubtException>(() => purse.RaiseAsync([new Changed(5)], default));
        Assert.Null(purse.Known.State);
        await purse.RefreshAsync(default);
        Assert.Equal(5, purse.Known.State!.Coins);
    }

    [Fact]
    public async Task F7_of_two_activations_one_can_append()
    {
        await using var book = await OpenAsync();
        var (one, other) = (PurseOf(book, book), PurseOf(book, book));
        await one.RaiseAsync([new Changed(5)], default);
        await Assert.ThrowsAsync<InconsistentStateException>(() => other.RaiseAsync([new Changed(7)], default));
        await other.RefreshAsync(default);
        await other.RaiseAsync([new Changed(7)], default);
        Assert.Equal(12, other.Known.State!.Coins);
    }

    [Fact]
    public async Task Cancelled_call_writes_nothing_and_leaves_the_next_one_alone()
    {
        await using var book = await OpenAsync();
        var lossy = new LossyBook(book) { Gate = new Signal(Scheduler.ThreadPool) };
        var (purse, isOpen, cancelling) = (PurseOf(book, lossy), false, new CancellationTokenSource());
        lossy.IsOpen = () => Volatile.Read(ref isOpen);
        var first = purse.RaiseAsync([new Changed(1)], default);
        var (cancelled, late) = (purse.RaiseAsync([new Changed(10)], cancelling.Token), purse.RaiseAsync([new Changed(100)], default));
        await cancelling.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Volatile.Write(ref isOpen, true);
        lossy.Gate.Raise();
        await first;
        Assert.Equal(ErrorCode.VersionMismatch, (await Assert.ThrowsAsync<DaybookException>(() => late)).Code);
        await purse.RaiseAsync([new Changed(100)], default);
        Assert.Equal(101, purse.Known.State!.Coins);
    }

    private static ValueTask<Book> OpenAsync() => new DaybookBuilder().UseMemory().AddHandlers(typeof(PurseHandlers)).OpenAsync();

    private static GrainAggregate<Purse> PurseOf(Book book, IDaybook through) =>
        new(through, BookCatalog.Of(book.Model), Scheduler.ThreadPool, "a");
}
