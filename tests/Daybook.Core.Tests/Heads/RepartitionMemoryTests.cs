using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Timers;
using Daybook.Memory;
using Daybook.Projections.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Heads;

/// <summary>A truncated journal makes a repartitioning visit all pending timers and all streams, besides the records.</summary>
public sealed class RepartitionMemoryTests
{
    private const int Seats = 5000;
    private const int MostHeads = 1600;

    /// <summary>They give the least limit of dirty heads.</summary>
    private static readonly DaybookOptions s_options = new() { MemoryBudget = 16 << 20, Partitions = 64 };

    private readonly PagedBook _book = new();
    private readonly HeadMemory _memory = HeadMemory.Default(Scheduler.ThreadPool);

    [Fact]
    public async Task Heads_of_a_truncated_book_do_not_pile_up()
    {
        var end = await WriteTruncatedAsync();
        var identity = new JournalIdentity(Guid.NewGuid(), 1, default) { Level = BookLevels.Newest };
        var target = new TargetJournal(new MemoryLedgerStore(), identity, new Epoch(100), s_options, _memory);
        var source = new SourceJournal(_book.Ledgers, _book.Records, default, _memory);
        using var notes = new CopyNotes(new MemoryLedgerStore(), identity.Origin(LedgerPurpose.Heads, new Epoch(100)), _memory);
        await using var merge = new JournalMerge([source], [target], new MapChange(new(1), new(1)), new Epoch(100), notes);
        await source.RefreshAsync(default);
        await target.BeginLedgerAsync(default);

        await merge.PlaceTimersAsync(default);
        var afterTimers = target.State.Streams.Count;
        await merge.CatchUpAsync([end], SequenceNumber.MaxValue, _ => { }, default);
        await merge.CompleteAsync(source, source.PointIfTruncated!, () => Task.CompletedTask, default);

        Assert.All([afterTimers, target.State.Streams.Count], heads => Assert.InRange(heads, 1, MostHeads));
    }

    [Fact]
    public async Task Notes_about_copies_leave_the_memory_and_keep_their_last_values()
    {
        const int Limit = 100;
        var ledgers = new MemoryLedgerStore();
        var origin = new JournalIdentity(Guid.NewGuid(), 1, default).Origin(LedgerPurpose.Heads, new Epoch(100));
        using var notes = new CopyNotes(ledgers, origin, _memory, Limit);
        var (expected, random) = (new Dictionary<string, long>(), new Random(1));
        for (var step = 0; step < 2000; step++)
        {
            string[] keys = [.. Enumerable.Range(0, 5).Select(_ => $"record/{random.Next(Seats)}")];
            await notes.LoadAsync(() => keys, default);
            foreach (var key in keys)
            {
                Assert.Equal(expected.GetValueOrDefault(key), notes[key]);
                expected[key] = notes[key] = random.Next(3) * 50;
            }
            Assert.InRange(notes.Count, 1, 2 * Limit);
        }

        await notes.DeleteAsync(default);

        Assert.Empty(await ledgers.ListAsync().ToListAsync());
    }

    private async Task<JournalOffset> WriteTruncatedAsync()
    {
        var builder = _book.Builder().AddHandlers(typeof(SeatHandlers)).UseProjectionSink(_ => new(new MemoryProjections())).AddTimers();
        await using var book = await builder.OpenAsync();
        foreach (var some in Enumerable.Range(0, Seats).Chunk(50))
            await Task.WhenAll(some.Select(async i => Assert.IsType<Outcome.Accepted>(await book.Insist(new Hold($"s{i}", "ann")))));
        Assert.InRange((await book.TruncateAsync(default, book.Partitions[0].Head!.Value)).Value, MostHeads + 1, Seats);
        return book.Partitions[0].Head!.Value;
    }
}
