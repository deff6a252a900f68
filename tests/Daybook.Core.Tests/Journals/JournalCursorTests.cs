using Daybook.Core.Log;
using Daybook.Core.Tests.Streams;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Journals;

public sealed class JournalCursorTests
{
    private const int EntriesEach = 5000;
    private static readonly JournalIdentity s_journal = new(new Guid("6f2d2a5e-0000-4000-8000-000000000001"), 1, default);
    private readonly CountingStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task J1_cursor_goes_on_from_its_place_over_rolls_and_reads_no_entry_twice()
    {
        var journal = await TakeOverAsync();
        var cursor = new JournalCursor(journal.Reader, default);
        for (var round = 0; round < 5; round++)
        {
            var end = await AppendAsync(journal, cursor.Next, 100);
            while (await cursor.ReadAsync(end, default) is { } entry)
                Assert.Equal(cursor.Next, entry.Frame.Next);
            Assert.Equal(end, cursor.Next);
            await journal.RollAsync(end, default);
        }
        Assert.Equal(500, _ledgers.Read);
    }

    [Fact]
    public async Task J1_cursor_returns_nothing_from_the_end_that_it_is_given_and_that_later()
    {
        var journal = await TakeOverAsync();
        await AppendAsync(journal, default, 3);
        var cursor = new JournalCursor(journal.Reader, default);
        Assert.NotNull(await cursor.ReadAsync(new JournalOffset(1), default));
        Assert.Null(await cursor.ReadAsync(new JournalOffset(1), default));
        Assert.Null(await cursor.ReadAsync(new JournalOffset(2), default)); // entries have two records
        Assert.Equal(new JournalOffset(2), (await cursor.ReadAsync(new JournalOffset(3), default))?.Frame.First);
    }

    [Fact]
    public async Task J1_cursor_refuses_an_epoch_that_goes_back()
    {
        var journal = await TakeOverAsync();
        await AppendAsync(journal, default, new Epoch(3));
        await AppendAsync(journal, new JournalOffset(2), new Epoch(2));
        await using var cursor = new JournalCursor(journal.Reader, default);
        Assert.NotNull(await cursor.ReadAsync(new JournalOffset(4), default));
        var refused = await Assert.ThrowsAsync<DaybookException>(() => cursor.ReadAsync(new JournalOffset(4), default).AsTask());
        Assert.Equal(ErrorCode.Corrupted, refused.Code);
        Assert.Contains("epoch 2, after offset 2 in epoch 3", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Index_leads_to_any_offset_once_the_ledger_was_read()
    {
        var journal = await TakeOverAsync();
        var end = await AppendAsync(journal, default, EntriesEach);
        Assert.InRange(await ReadsToAsync(journal, 7777), 2, 30);
        await foreach (var _ in journal.ReadAsync(default, end, default))
            continue;
        foreach (var offset in new[] { 0, 1, 4000, 7777, (2 * EntriesEach) - 1 })
            Assert.InRange(await ReadsToAsync(journal, offset), 1, 8); // every eighth entry is in the index
    }

    [Fact]
    public async Task J6_next_owner_finds_the_last_records_of_a_long_ledger_without_a_search()
    {
        var end = await AppendAsync(await TakeOverAsync(), default, EntriesEach);
        Assert.InRange(await ReadsToAsync(await TakeOverAsync(), end.Value - 10), 1, 10);
        Assert.Single(_ledgers.Opened); // the takeover looks whether it is closed
    }

    [Fact]
    public async Task Ledgers_that_were_not_used_for_long_are_released()
    {
        var journal = await TakeOverAsync();
        var (end, first) = (default(JournalOffset), journal.Ledger);
        for (var ledger = 0; ledger <= OpenLedgers.Most; ledger++)
        {
            end = await AppendAsync(journal, end, 1);
            await journal.RollAsync(end, default);
        }
        await foreach (var _ in journal.ReadAsync(default, end, default))
            continue;
        _ledgers.Opened.Clear();
        Assert.Equal(1, await ReadsToAsync(journal, 2));
        Assert.Empty(_ledgers.Opened);
        Assert.Equal(1, await ReadsToAsync(journal, 0));
        Assert.Equal([first], _ledgers.Opened);
    }

    private async Task<int> ReadsToAsync(Journal journal, long offset)
    {
        var before = _ledgers.Read;
        await using var cursor = new JournalCursor(journal.Reader, new JournalOffset(offset));
        var entry = await cursor.ReadAsync(new JournalOffset(offset + 1), default);
        Assert.Equal(offset / 2, entry!.Value.Frame.First.Value / 2);
        return _ledgers.Read - before;
    }

    private async Task<Journal> TakeOverAsync() =>
        await new JournalTakeover(_ledgers, _coordinator, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(1), default);

    /// <summary>Appends entries of two records.</summary>
    private static async Task<JournalOffset> AppendAsync(Journal journal, JournalOffset next, int entries)
    {
        for (var i = 0; i < entries; i++, next = next.Plus(2))
            await AppendAsync(journal, next, journal.Epoch);
        return next;
    }

    private static async Task AppendAsync(Journal journal, JournalOffset next, Epoch epoch)
    {
        var entry = new byte[EntryFrame.HeaderBytes];
        new EntryFrame(epoch, next, 2).Seal(entry, EntryFormat.Of(2));
        await journal.AppendAsync(entry);
    }
}
