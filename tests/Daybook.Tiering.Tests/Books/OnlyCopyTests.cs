using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Books;

/// <summary>Derived data is dropped only if it is damaged and the journal can replace it.</summary>
public sealed class OnlyCopyTests
{
    private const int Sales = 3000;

    private readonly SalesBook _sales = new()
    {
        Options = o => (o.CommandWindow, o.LedgerBytes, o.MaxRecordBytes) = (1000, 1 << 20, 1 << 16),
    };

    [Theory]
    [InlineData(LedgerPurpose.Heads)]
    [InlineData(LedgerPurpose.Commands)]
    internal async Task Run_of_truncated_records_is_kept_and_all_advise_a_restore(LedgerPurpose kind)
    {
        LedgerId damaged;
        DaybookException error;
        await using (var book = await OpenAsync(truncates: true))
        {
            damaged = await _sales.DamageAsync(kind);
            error = await Assert.ThrowsAsync<DaybookException>(() => _sales.BackUpAsync());
            SalesBook.LookForReports(book);
            var job = book.Jobs.All.Single(each => each.Options.Name == DerivedHealer.JobName);
            await Wait.UntilAsync(() => job.Status().State == JobState.Waiting, "the job shows the damage");
        }
        var said = new List<string>();

        Assert.False(await BookDoctor.ExamineAsync(_sales.Stored, apply: true, said.Add, default));
        Assert.Contains("were truncated. Restore the book from a backup.", said[^1], StringComparison.Ordinal);
        Assert.Equal(said[^1], Assert.Single(await new BookCheck(_sales.Ledgers, _sales.Records, null).RunAsync(default)));
        Assert.EndsWith(said[^1], error.Message, StringComparison.Ordinal);
        Assert.Equal(kind, (await _sales.ManifestAsync()).FindDerived(damaged));
    }

    [Fact]
    public async Task Running_owner_replaces_the_recovery_point_of_a_truncated_journal()
    {
        await using var book = await OpenAsync(truncates: true);
        var damaged = await _sales.DamageAsync(LedgerPurpose.RecoveryPoint);

        var error = await Assert.ThrowsAsync<DaybookException>(() => _sales.BackUpAsync());
        SalesBook.LookForReports(book);

        Assert.Contains("keep it running", error.Message, StringComparison.Ordinal);
        await Wait.UntilAsync(async () => (await _sales.ManifestAsync()).RecoveryPoint!.Ledger != damaged, "there is a new point");
        await _sales.BackUpAsync(Assert.Fail);
    }

    [Fact]
    public async Task Run_is_kept_if_its_report_is_wrong_or_the_journal_is_damaged_too()
    {
        JournalManifest before;
        await using (var book = await OpenAsync(truncates: false))
        {
            before = await _sales.ManifestAsync();
            await _sales.Records.CreateAsync($"damaged/0.{before.Heads!.Runs[0].Layout.Ledger}", "{}"u8.ToArray());
            SalesBook.LookForReports(book);
            await Wait.UntilAsync(async () => await DamageReports.ListAsync(_sales.Records, default) is [], "the report is gone");
        }
        var (run, link, said) = (before.Heads!.Runs[0].Layout.Ledger, before.Ledgers[0].Stored, new List<string>());
        _sales.Ledgers.IsDamaged = (ledger, entry) => entry == 1 && (ledger == run || ledger == link);

        Assert.False(await BookDoctor.ExamineAsync(_sales.Stored, apply: true, said.Add, default));
        Assert.Contains($"ledger {link} is damaged or lost too", said[^1], StringComparison.Ordinal);
        Assert.NotNull((await _sales.ManifestAsync()).FindDerived(run));
    }

    [Fact]
    public async Task Owner_keeps_a_run_that_it_cannot_read_if_the_journal_is_damaged_too()
    {
        await using var book = await OpenAsync(truncates: false);
        var (owner, run) = (book.OwnerOf(default), await _sales.DamageAsync(LedgerPurpose.Heads));
        var link = owner.Journal.Manifest.Ledgers[0].Stored;
        _sales.Ledgers.IsDamaged = (ledger, entry) => ledger == run || (ledger == link && entry == 1);

        var error = await Assert.ThrowsAsync<DaybookException>(() => owner.Heads.FindAsync(["sale/1"], default).AsTask());

        Assert.Contains($"ledger {link} is damaged or lost too", error.Message, StringComparison.Ordinal);
        Assert.NotNull((await _sales.ManifestAsync()).FindDerived(run));
        Assert.Same(owner, book.OwnerOf(default));
    }

    private async Task<Book> OpenAsync(bool truncates)
    {
        var book = await _sales.Builder().OpenAsync();
        await SalesBook.SellAsync(book, 0, truncates ? 2 * Sales : Sales);
        await SalesBook.SettleAsync(book);
        if (truncates)
            await JarBooks.TruncateAsync(book);
        await book.IdleAsync();
        return book;
    }
}
