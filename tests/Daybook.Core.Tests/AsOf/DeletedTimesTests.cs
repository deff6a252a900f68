using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.AsOf;

/// <summary>Reads as of a time after a truncation and a re-partitioning. One wallet stays idle after the truncation, and one does not.
/// </summary>
[Slow]
public sealed class DeletedTimesTests
{
    private static readonly string[] s_wallets = [.. DatedBook.KeysIn(0).Take(3)];
    private static readonly string s_idle = s_wallets[0], s_active = s_wallets[1], s_busy = s_wallets[2];

    [Fact]
    public async Task Repartitioning_changes_no_answer()
    {
        await using var first = await TruncatedAsync(new LevelBook());
        var before = await AnswersAsync(first);
        Assert.Equal(["deleted", "deleted", "3", "3", "3", "3", "deleted", "deleted", "3", "3", "4", "4"], before[..12]);

        await using var second = await RepartitionAsync(first, 3);
        await using var third = await RepartitionAsync(second, 2);

        Assert.Equal(before, await AnswersAsync(third));
        await third.OpenAsync(isCrash: true);
        Assert.Equal(before, await AnswersAsync(third));
    }

    [Fact]
    public void Golden_ids_of_placeholders()
    {
        Assert.Equal(Guid.AllBitsSet, Placeholder.HeaderOf(null).CommandId.Value);
        Assert.Equal("ffffffff-ffff-ffff-0102-030405060708", $"{Placeholder.HeaderOf(0x0102030405060708).CommandId.Value}");
    }

    /// <summary>The wallets open on day 0 and change on day 2. The truncation is on day 10, and one changes again on day 20.</summary>
    private static async Task<DatedBook> TruncatedAsync(LevelBook records)
    {
        var dated = new DatedBook(records)
        {
            Limits = limits => limits with { LedgerBytes = 5000, RecoveryPointEvery = 100, SnapshotEvery = 20 }, CommandWindow = 1000,
        };
        await dated.OpenAsync();
        await dated.FundAsync(s_wallets);
        dated.Now = DatedBook.Start.AddDays(2);
        await Task.WhenAll(s_wallets.Select(wallet => dated.AcceptAsync(new Change(wallet, 1))));
        for (var i = 0; i < 1400; i++)
        {
            dated.Now = DatedBook.Start.AddDays(4).AddMinutes(i);
            await dated.AcceptAsync(new Change(s_busy, 1));
        }
        dated.Now = DatedBook.Start.AddDays(10);
        Assert.InRange((await dated.Book.TruncateAsync(default, new JournalOffset(300))).Value, 100, 300);
        dated.Now = DatedBook.Start.AddDays(20);
        await dated.AcceptAsync(new Change(s_active, 1));
        dated.Now = DatedBook.Start.AddDays(30);
        return dated;
    }

    private static async Task<DatedBook> RepartitionAsync(DatedBook from, int partitions)
    {
        await from.DisposeAsync();
        var to = new DatedBook { Partitions = partitions, Now = from.Now };
        var noReactions = Task.FromResult<IReadOnlyList<ReactionProgress>>([]);
        await new BookRepartition(new DaybookOptions { Partitions = partitions }, Scheduler.ThreadPool, () => noReactions, (_, _) => { })
        {
            Finish = () => Task.CompletedTask,
        }.RunAsync(from.Stores, _ => new(to.Stores), default);
        await to.OpenAsync();
        return to;
    }

    /// <summary>The versions of two wallets on six days, and of the busy one around the cut.</summary>
    private static async Task<string[]> AnswersAsync(DatedBook dated)
    {
        int[] days = [-1, 1, 2, 15, 25, 30];
        var reads = new[] { s_idle, s_active }.SelectMany(wallet => days.Select(day => (wallet, DatedBook.Start.AddDays(day))))
            .Concat(Enumerable.Range(0, 330).Select(minute => (s_busy, DatedBook.Start.AddDays(4).AddMinutes(minute))));
        var answers = new List<string>();
        foreach (var (wallet, time) in reads)
        {
            try
            {
                answers.Add($"{(await dated.Book.ReadAsOfAsync<Wallet>(wallet, time)).Version}");
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                answers.Add("deleted");
            }
        }
        return [.. answers];
    }
}
