using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Testing.Faults;

namespace Daybook.Cli.Tests.Importing;

/// <summary>Wherever the store fails during an import, the book has whole transactions, and the import can be completed.</summary>
public sealed class InterruptedImportTests
{
    private const int Partitions = 3;
    private const int Transfers = 8;

    public static TheoryData<bool, bool> Stores => new() { { true, true }, { true, false }, { false, true }, { false, false } };

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task Failed_append_leaves_whole_transactions(bool isOrdered, bool isWritten)
    {
        foreach (var (before, partition) in Enumerable.Range(0, Transfers * Partitions).Select(n => Math.DivRem(n, Partitions)))
        {
            var (ledgers, records) = (new FaultyLedgerStore(new MemoryLedgerStore(isOrdered)), new MemoryCoordinator());
            var book = await StoredBook.OpenAsync(
                _ => new(ledgers), _ => new(records), null, _ => { }, new(Partitions), null, new Random(1), default);
            LedgerId? failing = null;
            var commands = Commands(0).Index().Select(each =>
            {
                if (each.Index == before)
                    ledgers.FailAppends(failing = LastLedgerOf(book, partition), isWritten);
                return each.Item;
            });
            _ = await Record.ExceptionAsync(() => book.ImportAsync([], commands, default)); // the partition may get no further append
            ledgers.StopFailing(failing);

            await book.ImportAsync([], [], default);
            var kept = (await VersionsAsync(book)).Distinct().ToList();
            await book.ImportAsync([], Commands((int)Assert.Single(kept)), default);

            Assert.All(await VersionsAsync(book), version => Assert.Equal(Transfers, version));
            Assert.Null(await JournalCheck.FindViolationAsync(ledgers, records, Partitions, Scheduler.ThreadPool, TimeProvider.System));
        }
    }

    [Fact]
    public async Task Interrupted_import_leaves_the_first_commands_so_that_the_rest_follows_in_order()
    {
        var (ledgers, records) = (new MemoryLedgerStore(true), new MemoryCoordinator());
        var book = await StoredBook.OpenAsync(
            _ => new(ledgers), _ => new(records), null, _ => { }, new(Partitions), null, new Random(1), default);
        var large = new byte[40_000]; // fills an entry
        var commands = Commands(0).SelectMany(each => each.Item1).Select((e, i) => i == 7 ? throw new IOException()
            : ((IReadOnlyList<RecordedEvent>)[i % Partitions == 0 ? e with { Data = large } : e], default(PartitionId?)));

        await Assert.ThrowsAsync<IOException>(() => book.ImportAsync([], commands, default));

        Assert.Equal("3 2 2", string.Join(' ', await VersionsAsync(book)));
    }

    /// <summary>One stream of each partition.</summary>
    private static StreamId[] Streams { get; } = [.. Enumerable.Range(0, 100).Select(number => new StreamId($"pot/{number}"))
        .DistinctBy(stream => StoredBook.PartitionOf(stream, Partitions))];

    /// <summary>Every command changes every stream, and the coordinator changes.</summary>
    private static IEnumerable<(IReadOnlyList<RecordedEvent>, PartitionId?)> Commands(int done)
    {
        for (var version = done + 1; version <= Transfers; version++)
        {
            var metadata = new EventMetadata { CommandId = CommandId.From("test", $"{version}"), Time = DateTimeOffset.UnixEpoch };
            yield return (Array.ConvertAll(Streams, stream => new RecordedEvent(stream, new(version), default, "t", default, metadata)),
                new PartitionId(version % Partitions));
        }
    }

    private static LedgerId LastLedgerOf(StoredBook book, int partition) =>
        book.ReadJournalAsync(new PartitionId(partition), default).AsTask().Result!.Reader.Manifest.Recent[^1].Id;

    private static async Task<long[]> VersionsAsync(StoredBook book) => await Task.WhenAll(Streams.Select(async stream =>
        (await (await StoredPartition.ReplayAsync(book.Ledgers, book.Coordinator, StoredBook.PartitionOf(stream, Partitions), default))!
            .ViewOfAsync(stream, default)).Version));
}
