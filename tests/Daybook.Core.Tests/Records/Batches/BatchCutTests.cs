using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Scheduling;

using static Daybook.Core.Tests.Records.Batches.HandBook;

namespace Daybook.Core.Tests.Records.Batches;

/// <summary>Backups, restores and moves of books that end inside a batch.</summary>
public sealed class BatchCutTests
{
    [Fact]
    public async Task Earlier_state_never_has_a_step_without_the_steps_that_it_needs()
    {
        var book = await WithBatchAsync();
        var earlier = new EarlierCut([book.Coordinator.Reader, book.Participant.Reader], [5, 8]);
        foreach (var (decided, prepared) in from c in Enumerable.Range(0, 6) from p in Enumerable.Range(0, 9) select (c, p))
        {
            var cut = await earlier.AtAsync(BookImage.PositionAt(book.Stored.Id, [decided, prepared]), default);
            var decisions = Math.Min(Math.Min(decided, prepared), 4);
            var hasEnd = decided == 5 && prepared == 8;
            Assert.Equal((hasEnd ? 5L : decisions, Math.Min(prepared, 4L + decisions)), (cut[0].Value, cut[1].Value));
        }
    }

    [Fact]
    public async Task Cut_of_a_running_book_that_has_an_end_has_the_commits_of_all_its_transactions()
    {
        var book = await WithBatchAsync();
        JournalOffset[] cut = [new(5), default];
        CausalCut.Close(cut, [CutRecord.In(book.Coordinator.Entries[0]), CutRecord.In(book.Participant.Entries[0])]);
        Assert.Equal([new(5), new(8)], cut);
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(3, 5)]
    [InlineData(4, 9)]
    public async Task Book_restored_at_a_time_inside_a_batch_has_its_earlier_members(int seconds, int amount)
    {
        var restored = await RestoreAsync(await WithBatchAsync(), time: HandJournal.Start.AddSeconds(seconds));
        Assert.Equal((amount, amount), await AmountsAsync(restored));
    }

    /// <summary>Transaction 2 waits for its votes while a later one is recorded, and the journal moves to its next ledger.</summary>
    [Fact]
    public async Task Cut_at_a_time_has_no_later_command_even_if_the_next_ledger_begins_with_an_earlier_one()
    {
        var book = await CreateAsync();
        book.Participant.Prepare(1, Alice).Prepare(2, Carol).Commit(1).Prepare(4, Alice);
        await book.Coordinator.Decide(1).Decide(4).RollAsync();
        book.Coordinator.Decide(2);
        await book.CloseAsync();

        var earlier = new EarlierCut([book.Coordinator.Reader, book.Participant.Reader], [3, 4]);

        Assert.Equal(1, (await earlier.AtAsync(HandJournal.Start.AddSeconds(3), default))[0].Value);
    }

    [Fact]
    public async Task Book_restored_between_the_commits_of_a_batch_commits_the_rest()
    {
        var restored = await RestoreAsync(await WithBatchAsync(), ends: [5, 6]);
        Assert.Equal((9, 9), await AmountsAsync(restored));
    }

    /// <summary>The coordinator has no events, so only the decisions show that the recovery point is later than the cut.</summary>
    [Theory]
    [InlineData(false, 2, 2)]
    [InlineData(true, 3, 5)]
    public async Task Recovery_point_that_knows_of_later_decisions_or_ends_is_not_restored(bool hasEnded, int decisions, int amount)
    {
        var book = await CreateAsync();
        book.Participant.Prepare(1, Alice).Prepare(2, Alice).Prepare(3, Alice).Commit(1, 2, 3);
        book.Coordinator.Decide(1).Decide(2).Decide(3);
        if (hasEnded)
            book.Coordinator.End(1, 2, 3);
        await book.Coordinator.TakePointAsync(began: new JournalOffset(decisions));
        var restored = await RestoreAsync(await book.CloseAsync(), ends: [decisions, 3]);
        Assert.Null((await restored.ReadJournalAsync(default, default))!.RecoveryPoint);
        Assert.Equal(amount, (await AmountsAsync(restored)).Alice);
    }

    [Fact]
    public async Task Recovery_point_with_the_decisions_of_the_cut_is_restored()
    {
        var book = await CreateAsync();
        book.Participant.Prepare(1, Alice).Prepare(2, Alice).Prepare(3, Alice).Commit(1, 2, 3);
        await book.Coordinator.Decide(1).Decide(2).TakePointAsync();
        book.Coordinator.Decide(3).End(1, 2, 3);
        var restored = await RestoreAsync(await book.CloseAsync(), ends: [2, 3]);
        Assert.NotNull((await restored.ReadJournalAsync(default, default))!.RecoveryPoint);
        Assert.Equal(2, (await AmountsAsync(restored)).Alice);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Repartitioning_commits_the_decided_members_of_a_batch_in_doubt_in_their_order(int partitions)
    {
        var (from, to) = (await InDoubtAsync(), NewStores());
        var repartition = new BookRepartition(new DaybookOptions { Partitions = partitions }, Scheduler.ThreadPool,
            () => Task.FromResult<IReadOnlyList<Daybook.Reactions.ReactionProgress>>([]), (_, _) => { })
        {
            Finish = () => Task.CompletedTask,
        };
        await repartition.RunAsync(from, _ => new(to), default);
        Assert.Equal((9, 9), await AmountsAsync(to, partitions));
    }

    [Fact]
    public async Task Promoted_book_settles_its_batch_in_doubt()
    {
        var (from, to) = (await InDoubtAsync(), NewStores());
        await from.PromoteAsync(to, () => Task.CompletedTask, () => Task.CompletedTask, () => Task.CompletedTask, default);
        Assert.Equal((9, 9), await AmountsAsync(to));
    }

    /// <summary>One batch has ended. Of the next, two members are decided and the third is not.</summary>
    private static async Task<StoredBook> InDoubtAsync()
    {
        var book = await CreateAsync();
        book.Participant.Prepare(1, Alice).Prepare(2, Alice).Commit(1, 2).Prepare(3, Alice).Prepare(4, Alice).Prepare(5, Alice);
        book.Coordinator.Decide(1, Bob).Decide(2, Bob).End(1, 2).Decide(3, Bob).Decide(4, Bob);
        return (await book.CloseAsync()).Stored;
    }

    private static async Task<StoredBook> RestoreAsync(HandBook book, long[]? ends = null, DateTimeOffset? time = null)
    {
        var (records, to) = (new Dictionary<string, JsonElement>(), NewStores());
        foreach (var key in (string[])["journals/0", "journals/1", BookKeys.Naming])
            records[key] = JsonElement.Parse((await book.Stored.Coordinator.ReadAsync(key))!.Value.Span);
        var image = new BookImage
        {
            Book = book.Stored.Id, Taken = default, Ends = [book.Coordinator.Next.Value, book.Participant.Next.Value], CutLedgers = [],
            Records = records,
        };
        var position = ends is null ? null : BookImage.PositionAt(image.Book, ends);
        await new BookRestore(image, book.Stored.Ledgers, to, Guid.NewGuid()) { Position = position, Time = time }
            .RunAsync(_ => default, default);
        return to;
    }
}
