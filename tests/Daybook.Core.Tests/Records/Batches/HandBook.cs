using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Records.Batches;

/// <summary>A book of two partitions whose journals a test writes by hand.</summary>
internal sealed record HandBook(StoredBook Stored, HandJournal Coordinator, HandJournal Participant)
{
    /// <summary>A wallet of the coordinator.</summary>
    public const string Bob = "wallet/bob";

    /// <summary>A wallet of the participant.</summary>
    public const string Alice = "wallet/alice";

    /// <inheritdoc cref="Alice"/>
    public const string Carol = "wallet/carol";

    public static async Task<HandBook> CreateAsync()
    {
        var empty = NewStores();
        var stored = await StoredBook.OpenAsync(
            _ => new(empty.Ledgers), _ => new(empty.Coordinator), null, _ => { }, new(2), null, new Random(1), default);
        return new HandBook(stored, await TakeAsync(0), await TakeAsync(1));

        async Task<HandJournal> TakeAsync(int partition) =>
            new(await new JournalTakeover(stored.Ledgers, stored.Coordinator, new(stored.Id, 2, new(partition)), Scheduler.ThreadPool)
                .RunAsync(HandJournal.Epoch, default));
    }

    /// <summary>A closed book with one batch of four transactions on <see cref="Bob"/> and <see cref="Alice"/>. The coordinator has their
    /// decisions and one end; the participant has prepared all of them before it commits the first.</summary>
    public static async Task<HandBook> WithBatchAsync()
    {
        var book = await CreateAsync();
        for (var number = 1; number <= 4; number++)
        {
            book.Participant.Prepare(number, Alice);
            book.Coordinator.Decide(number, Bob);
        }
        book.Participant.Commit(1, 2, 3, 4);
        book.Coordinator.End(1, 2, 3, 4);
        return await book.CloseAsync();
    }

    public static StoredBook NewStores() => new(new MemoryLedgerStore(), new MemoryCoordinator());

    public static DaybookBuilder Builder(StoredBook stores, int partitions = 2) =>
        Books.Builder(stores.Ledgers, stores.Coordinator, options => options.Partitions = partitions);

    /// <summary>Opens a book, and returns what Alice and Bob have once it has settled.</summary>
    public static async Task<(int Alice, int Bob)> AmountsAsync(StoredBook stores, int partitions = 2)
    {
        await using var book = await Builder(stores, partitions).OpenAsync();
        return (await book.AmountOf("alice"), await book.AmountOf("bob"));
    }

    public async Task<HandBook> CloseAsync()
    {
        await Coordinator.CloseAsync();
        await Participant.CloseAsync();
        return this;
    }

    /// <summary>The participant as its next owner would find it.</summary>
    public async Task<StoredPartition> ReplayAsync() =>
        (await StoredPartition.ReplayAsync(Stored.Ledgers, Stored.Coordinator, new PartitionId(1), default))!;
}
