using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Scheduling;
using static Daybook.Core.Tests.Heads.PagedBook;

namespace Daybook.Core.Tests.Heads;

/// <summary>Those that use the stream index without a running partition.</summary>
public sealed class OtherWritersTests
{
    private readonly PagedBook _book = new();

    [Fact]
    public async Task Follower_drops_the_heads_that_the_owner_has_flushed()
    {
        await using var book = await _book.OpenAsync();
        var journal = new JournalReader(_book.Ledgers, BookKeys.Manifest(default), await _book.ManifestAsync());
        var recovery = new PartitionRecovery(1000, warning => throw warning, DirtyHeads);
        for (var first = 1; first < 1000; first += 100)
        {
            await recovery.ContinueAsync(journal, new JournalOffset(long.MaxValue), default);
            await FillAsync(book, first, 100);
            journal.Manifest = await _book.ManifestAsync();
        }
        await book.DisposeAsync();
        journal.Manifest = await _book.ManifestAsync();

        var state = await recovery.RunAsync(journal, new JournalOffset(long.MaxValue), default);

        Assert.InRange(state.Streams.Count, 0, 100);
        using var heads = new OpenHeads(_book.Ledgers, () => journal.Manifest.Heads, HeadMemory.Default(Scheduler.ThreadPool));
        Assert.Equal(1000, await heads.ListAsync(state.Streams, "wallet/", default).CountAsync());
    }

    [Fact]
    public async Task Stored_partition_follows_the_merges_of_its_owner()
    {
        await using var book = await _book.OpenAsync();
        await FillAsync(book, 1, 100);
        await book.OwnerOf(default).Heads.FlushAsync();
        await book.OwnerOf(default).Heads.IdleAsync();
        var stored = (await StoredPartition.ReplayAsync(_book.Ledgers, _book.Records, default, default))!;
        var runs = (await _book.ManifestAsync()).Heads!.Runs;
        while ((await _book.ManifestAsync()).Heads!.Runs.Contains(runs[^1]))
            await FillAsync(book, (int)book.Partitions[0].Head!.Value.Value + 1, 100);
        await book.DisposeAsync();

        Assert.Equal(1, (await stored.ViewOfAsync(new StreamId("wallet/w100"), default)).Version);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Change_that_was_planned_before_a_run_was_dropped_loses_no_stream(bool truncates)
    {
        await using (var book = await _book.OpenAsync())
            await FillAsync(book, 1, 1000);
        var takeover = new JournalTakeover(_book.Ledgers, _book.Records, new JournalIdentity(default, 1, default), Scheduler.ThreadPool);
        await using (var journal = await takeover.RunAsync(new Epoch(100), default))
        {
            var planned = journal.Manifest;
            await new JournalHeads(journal).DropAsync(planned.Heads!.Runs[0]);

            var error = await Assert.ThrowsAsync<DaybookException>(() => truncates
                ? journal.TruncateAsync(planned.ReplayStart, journal.RecoveredNext, default).AsTask()
                : journal.TakeRecoveryPointAsync(writer => new(planned.RecoveryPoint! with { Ledger = writer.Id }), default).AsTask());

            Assert.Equal(ErrorCode.Unavailable, error.Code);
        }
        await using var again = await _book.OpenAsync();
        await ExpectAsync(again, 1000);
    }

    [Fact]
    public async Task Import_continues_streams_that_are_only_in_runs()
    {
        await using (var book = await _book.OpenAsync())
            await FillAsync(book, 1, 600);
        var stored = await StoredBook.OpenAsync(
            _ => new(_book.Ledgers), _ => new(_book.Records), null, _ => { }, new(1), null, new(1), default);

        var error = await Assert.ThrowsAsync<DaybookException>(() => stored.ImportAsync([], [Change(version: 1)], default));
        await stored.ImportAsync([], [Change(version: 2)], default);

        Assert.Equal(ErrorCode.VersionMismatch, error.Code);
        await using var again = await _book.OpenAsync();
        Assert.Equal(5, await again.AmountOf("w7"));

        static (IReadOnlyList<RecordedEvent>, PartitionId?) Change(long version)
        {
            var metadata = new EventMetadata { CommandId = Books.NewId(), Time = DateTimeOffset.UnixEpoch };
            return ([new(new("wallet/w7"), new(version), default, "test.changed", """{"by":5}"""u8.ToArray(), metadata)], null);
        }
    }
}
