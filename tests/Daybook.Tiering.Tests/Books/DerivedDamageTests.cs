using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Scheduling;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Books;

/// <summary>Whoever finds damaged derived data, the owner replaces it, and nothing is lost.</summary>
public sealed class DerivedDamageTests
{
    private const int Sales = 3000;

    private static readonly string[] s_finders = ["owner", "standby", "reader", "backup", "verify", "doctor", "repair"];

    private readonly SalesBook _sales = new();

    /// <summary>A standby reads no derived data except the recovery point.</summary>
    public static IEnumerable<object[]> Cases =>
        from kind in Enum.GetValues<LedgerPurpose>()
        from finder in s_finders
        where kind.IsDerived() && (finder != "standby" || kind == LedgerPurpose.RecoveryPoint)
        select new object[] { $"{kind}", finder };

    [Fact]
    public Task Backup_does_without_a_damaged_run_and_has_it_rebuilt() => Damage_heals_after_a_restart("Heads", "backup");

    [Theory, MemberData(nameof(Cases)), Soak]
    public async Task Damage_heals_after_a_restart(string kind, string finder)
    {
        await using (var first = await _sales.Builder().OpenAsync())
        {
            await SalesBook.SellAsync(first, 0, Sales);
            await SalesBook.SettleAsync(first);
        }
        var damaged = await _sales.DamageAsync(Enum.Parse<LedgerPurpose>(kind));

        await FindAsync(finder, damaged);
        if (finder is not ("owner" or "repair"))
            Assert.Equal("{}"u8.ToArray(), (await _sales.Records.ReadAsync($"damaged/0.{damaged}"))?.Value.ToArray());
        await using var book = await _sales.Builder().OpenAsync();
        if (finder == "owner")
            await Record.ExceptionAsync(() => ReadAsOwnerAsync(book));

        await Wait.UntilAsync(() => IsHealedAsync(book, damaged), "the ledger is replaced and its report is gone");
        await SalesBook.ExpectAsync(book, Sales);
        Assert.Empty(await new BookCheck(_sales.Ledgers, _sales.Records, null).RunAsync(default));
    }

    private static async Task ReadAsOwnerAsync(Book book)
    {
        await book.Streams.ReadAllAsync(filter: new EventFilter { Category = "sale" }).CountAsync();
        await book.OwnerOf(default).Index.Runs.FindAsync(default, SalesBook.IdOf(0), CommandIndex.AnyAge, default);
        await book.Streams.StreamsAsync("sale").CountAsync();
    }

    private async Task FindAsync(string finder, LedgerId damaged)
    {
        var said = new List<string>();
        switch (finder)
        {
            case "standby":
                var follower = new JournalFollower(_sales.Stored, new(default, 1, default), () => new(1000, _ => { }));
                await follower.ReadManifestAsync(default);
                await Assert.ThrowsAsync<DaybookException>(() => follower.CatchUpAsync(default).AsTask());
                break;
            case "reader":
                await Record.ExceptionAsync(ReadStoredAsync);
                break;
            case "backup":
                await _sales.BackUpAsync(said.Add);
                await _sales.ExpectRestoredAsync(Sales);
                break;
            case "verify":
                said.AddRange(await new BookCheck(_sales.Ledgers, _sales.Records, null).RunAsync(default));
                break;
            case "doctor" or "repair":
                Assert.Equal(finder == "repair", await BookDoctor.ExamineAsync(_sales.Stored, finder == "repair", said.Add, default));
                break;
        }
        if (finder is "backup" or "verify" or "doctor")
            Assert.Matches($"^Ledger {damaged}, .* do not restore a backup", said[^1]);
    }

    private async Task ReadStoredAsync()
    {
        var feed = await LedgerFeed.OpenAsync(default, _sales.Ledgers, _sales.Records, Scheduler.ThreadPool, TimeProvider.System, default);
        await feed.ReadAsync(default, 10, withCopies: false, RangeFilter.Of(["sale"], null, null, RangeTraits.None), default);
        var stored = (await StoredPartition.ReplayAsync(_sales.Ledgers, _sales.Records, default, default))!;
        await stored.OutcomeOfAsync(SalesBook.IdOf(0), default);
        await stored.StreamsAsync("", default).CountAsync();
    }

    private async Task<bool> IsHealedAsync(Book book, LedgerId damaged)
    {
        SalesBook.LookForReports(book);
        try
        {
            var owner = book.OwnerOf(default);
            owner.Summaries.Tick();
            return owner.Journal.Manifest.FindDerived(damaged) is null
                && owner.Heads.Indexer.Open.Current.All.All(open => open.Run.Layout.Ledger != damaged)
                && await DamageReports.ListAsync(_sales.Records, default) is [];
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return false; // the partition is restarting
        }
    }
}
