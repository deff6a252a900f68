using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Journals;

public sealed class JournalTests
{
    private static readonly JournalIdentity s_journal = new(new Guid("6f2d2a5e-0000-4000-8000-000000000001"), 1, new PartitionId(0));
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task J1_L20_reader_sees_dense_offsets_over_ledgers_and_owners_from_any_offset()
    {
        var next = await WriteThreeLedgersAsync();
        var journal = await TakeOverAsync(1);
        Assert.Equal(next, journal.RecoveredNext);
        for (var from = 0L; from < next.Value; from++)
        {
            var expected = new JournalOffset(from);
            await foreach (var entry in journal.ReadAsync(new JournalOffset(from), next, default))
            {
                Assert.True(entry.Frame.First <= expected && expected < entry.Frame.Next,
                    $"{entry.Frame} does not follow offset {expected}.");
                expected = entry.Frame.Next;
            }
            Assert.Equal(next, expected);
        }
    }

    [Fact]
    public async Task J1_hole_in_the_chain_is_damage_and_never_skipped()
    {
        await WriteThreeLedgersAsync();
        var record = await _coordinator.ReadAsync(s_journal.Key);
        var journal = JournalManifest.Parse(s_journal.Key, record!.Value.Span);
        var holed = journal with { Ledgers = [journal.Ledgers[0], .. journal.Ledgers.Skip(2)] };
        await _coordinator.UpdateAsync(s_journal.Key, holed.ToBytes(), record.Version);
        var owner = await TakeOverAsync(1);
        var damage = await Assert.ThrowsAsync<DaybookException>(async () =>
        {
            await foreach (var _ in owner.ReadAsync(default, owner.RecoveredNext, default))
                continue;
        });
        Assert.Equal(ErrorCode.Corrupted, damage.Code);
        Assert.Contains($"ends before offset {journal.Ledgers[1].First}, but the next ledger starts at {journal.Ledgers[2].First}",
            damage.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task J1_entry_at_another_offset_than_expected_is_damage()
    {
        var journal = await TakeOverAsync(1);
        await AppendAsync(journal, new JournalOffset(1), 2);
        var damage = await Assert.ThrowsAsync<DaybookException>(
            async () => await journal.ReadAsync(default, new JournalOffset(3), default).FirstAsync());
        Assert.Equal(ErrorCode.Corrupted, damage.Code);
        Assert.Contains("starts at offset 1, where 0 is expected", damage.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task J3_owner_that_was_taken_over_from_can_neither_append_nor_go_on_in_another_ledger()
    {
        var old = await TakeOverAsync(1);
        await AppendAsync(old, default, 3);
        var current = await TakeOverAsync(2);
        var refused = await Assert.ThrowsAsync<DaybookException>(() => AppendAsync(old, new JournalOffset(3), 1));
        Assert.Equal(ErrorCode.LedgerFenced, refused.Code);
        var lost = await Assert.ThrowsAsync<DaybookException>(() => old.RollAsync(new JournalOffset(3), default).AsTask());
        Assert.Equal(ErrorCode.VersionMismatch, lost.Code);
        await Assert.ThrowsAsync<DaybookException>(
            () => old.TakeRecoveryPointAsync(_ => default, default).AsTask());
        await AppendAsync(current, new JournalOffset(3), 1);
        Assert.Equal([.. current.Manifest.Ledgers.Select(ledger => ledger.Id)], await AllLedgersAsync());
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public async Task J2_L20_loser_of_a_race_writes_nothing_and_deletes_what_it_created(bool isClosed, int listing)
    {
        var old = await TakeOverAsync(1);
        if (isClosed)
            await old.CloseAsync(default);
        await old.DisposeAsync();
        Journal? rival = null;
        var coordinator = new InterruptedCoordinator(
            _coordinator) { BeforeUpdate = async n => rival = n == listing ? await TakeOverAsync(7) : rival };
        var lost = await Assert.ThrowsAsync<DaybookException>(async () =>
            await new JournalTakeover(_ledgers, coordinator, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(5), default));
        Assert.Equal(ErrorCode.StaleEpoch, lost.Code);
        Assert.Contains("Another owner took over", lost.Message, StringComparison.Ordinal);
        Assert.Equal([.. rival!.Manifest.Ledgers.Select(ledger => ledger.Id)], await AllLedgersAsync());
        await AppendAsync(rival, rival.RecoveredNext, 1);
    }

    [Fact]
    public async Task J2_loser_of_a_race_does_not_report_the_empty_ledger_that_the_winner_has_deleted()
    {
        await (await TakeOverAsync(1)).DisposeAsync();
        var coordinator = new InterruptedCoordinator(_coordinator) { AfterUpdate = async _ => await TakeOverAsync(7) };

        var lost = await Assert.ThrowsAsync<DaybookException>(async () =>
            await new JournalTakeover(_ledgers, coordinator, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(5), default));

        Assert.Equal(ErrorCode.StaleEpoch, lost.Code);
    }

    [Fact]
    public async Task J2_takeover_begins_again_while_the_earlier_owner_changes_the_manifest()
    {
        var old = await TakeOverAsync(1);
        await AppendAsync(old, default, 3);
        var coordinator = new InterruptedCoordinator(_coordinator)
        {
            BeforeUpdate = n => n > 3 ? Task.CompletedTask
                : old.ChangeAsync((r, _) => new(r with { Commands = new CommandIndex(Key: n, default, default, []) }), default).AsTask(),
        };

        var journal = await new JournalTakeover(_ledgers, coordinator, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(5), default);

        Assert.Equal((new JournalOffset(3), 3), (journal.RecoveredNext, journal.Manifest.Commands!.Key));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task J2_takeover_with_an_old_manifest_begins_again(bool isClosed)
    {
        await (await TakeOverAsync(1)).CloseAsync(default);
        var known = await _coordinator.ReadAsync(s_journal.Key);
        var rival = await TakeOverAsync(2);
        await AppendAsync(rival, default, 3);
        if (isClosed)
            await rival.CloseAsync(default);
        var journal = await new JournalTakeover(_ledgers, _coordinator, s_journal, Scheduler.ThreadPool,
            known: known).RunAsync(new Epoch(3), default);
        Assert.Equal(new JournalOffset(3), journal.RecoveredNext);
        Assert.Equal([rival.Ledger, journal.Ledger], journal.Manifest.Ledgers.Select(ledger => ledger.Id));
        Assert.Equal([rival.Ledger, journal.Ledger], await AllLedgersAsync());
    }

    [Fact]
    public async Task L21_truncation_removes_the_ledgers_before_the_one_that_holds_the_offset()
    {
        await WriteThreeLedgersAsync();
        var journal = await TakeOverAsync(1);
        var (before, kept) = (journal.Manifest.Ledgers, journal.Manifest.Ledgers[1].First);
        await journal.Reader.OpenAsync(before[0].Id, default);
        Assert.Equal(kept, await journal.TruncateAsync(kept.Plus(1), default, default));
        Assert.Equal(before.Skip(1), journal.Manifest.Ledgers);
        Assert.Equal(before.Skip(1).Select(ledger => ledger.Id), await AllLedgersAsync());
        Assert.Equal(kept, await journal.TruncateAsync(default, default, default));
        var gone = await Assert.ThrowsAsync<DaybookException>(
            async () => await journal.ReadAsync(default, journal.RecoveredNext, default).FirstAsync());
        Assert.Equal(ErrorCode.Truncated, gone.Code);
        Assert.Contains($"starts at {kept}", gone.Message, StringComparison.Ordinal);
        var closed = await Assert.ThrowsAsync<DaybookException>(async () => await journal.Reader.OpenAsync(before[0].Id, default));
        Assert.Equal(ErrorCode.NoSuchLedger, closed.Code);
        var record = await Assert.ThrowsAsync<DaybookException>(async () => await journal.Reader.ReadAsync(before[0].Id, 0, 0, default));
        Assert.Equal(ErrorCode.Truncated, record.Code);
        Assert.Contains($"lies in ledger {before[0].Id}, which was truncated", record.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task L21_next_owner_removes_what_a_truncation_left_behind()
    {
        await WriteThreeLedgersAsync();
        var record = await _coordinator.ReadAsync(s_journal.Key);
        var manifest = JournalManifest.Parse(s_journal.Key, record!.Value.Span);
        var edit = new ManifestRecord(_coordinator, s_journal.Key).Edit(manifest.Epoch, record.Version, default);
        var truncated = await edit.TruncateAsync(manifest, manifest.Ledgers[1].First, default);
        await _coordinator.UpdateAsync(s_journal.Key, truncated.ToBytes(), record.Version);
        var journal = await TakeOverAsync(1);
        Assert.DoesNotContain(manifest.Ledgers[0].Id, await AllLedgersAsync());
        Assert.Equal(journal.Manifest.Ledgers.Select(ledger => ledger.Id), await AllLedgersAsync());
    }

    [Fact]
    public async Task L20_owner_removes_what_earlier_ones_created_and_never_listed()
    {
        await (await CreateUnlistedAsync(await TakeOverAsync(1))).DisposeAsync();
        var journal = await TakeOverAsync(1);
        await using var own = await CreateUnlistedAsync(journal);
        await journal.Side.CollectAsync(await FoundLedger.AllAsync(_ledgers, default), default);
        Assert.Equal([.. journal.Manifest.Ledgers.Select(ledger => ledger.Id), own.Id], await AllLedgersAsync());
    }

    [Fact]
    public async Task Recovery_point_takes_the_place_of_the_one_before()
    {
        var journal = await TakeOverAsync(1);
        for (var round = 0; round < 2; round++)
        {
            var before = journal.Manifest.RecoveryPoint;
            await journal.TakeRecoveryPointAsync(writer => new(new RecoveryPoint(writer.Id, default)), default);
            Assert.NotEqual(before, journal.Manifest.RecoveryPoint);
            Assert.Equal([journal.Ledger, journal.Manifest.RecoveryPoint!.Ledger], await AllLedgersAsync());
        }
    }

    private async Task<Journal> TakeOverAsync(long lease) =>
        await new JournalTakeover(_ledgers, _coordinator, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(lease), default);

    private ValueTask<ILedgerWriter> CreateUnlistedAsync(Journal owner) =>
        _ledgers.CreateAsync(owner.Side.Origin(LedgerPurpose.RecoveryPoint).ToBytes());

    private async Task<List<LedgerId>> AllLedgersAsync() => await _ledgers.ListAsync().OrderBy(id => id.Value).ToListAsync();

    private async Task<JournalOffset> WriteThreeLedgersAsync()
    {
        var next = default(JournalOffset);
        var journal = await TakeOverAsync(1);
        next = await AppendAsync(journal, next, 1, 4, 2);
        await journal.RollAsync(next, default);
        next = await AppendAsync(journal, next, 5);
        journal = await TakeOverAsync(1);
        return await AppendAsync(journal, next, 3, 1);
    }

    private static async Task<JournalOffset> AppendAsync(Journal journal, JournalOffset next, params int[] counts)
    {
        foreach (var count in counts)
        {
            var entry = new byte[EntryFrame.HeaderBytes];
            var frame = new EntryFrame(journal.Epoch, next, count);
            frame.Seal(entry, EntryFormat.Of(2));
            await journal.AppendAsync(entry);
            next = frame.Next;
        }
        return next;
    }
}
