using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Copies;

/// <summary>A book and its copy write other events into ledgers with the same ids, and back up to the same location.</summary>
[Slow]
public sealed class DivergedBackupTests : IDisposable
{
    private readonly CopiedBooks _books = new();

    [Theory]
    [InlineData(3)] // within one page, which is compared as a whole
    [InlineData(50)]
    public async Task Backup_has_its_own_events_and_survives_the_drop_of_the_other_one(int fills)
    {
        await ForkAsync();
        var other = await BackUpAsync("staging", fills, by: 2);
        var own = await BackUpAsync("production", fills, by: 1);
        Assert.Equal(1 + (2 * fills), await RestoreAsync(other));

        var place = new BackupPlace(_books.Backups);
        Assert.Empty(await place.VerifyAsync());
        await place.DropAsync(other.Name);
        Assert.Empty(await place.VerifyAsync());
        Assert.Equal(1 + fills, await RestoreAsync(own));
    }

    [Fact]
    public async Task Verification_finds_a_ledger_that_an_earlier_release_took_from_the_other_history()
    {
        await ForkAsync();
        var objects = new BackupObjects(_books.Backups);
        var other = await objects.ReadAsync((await BackUpAsync("staging", fills: 3, by: 2)).Name, default);
        var own = await objects.ReadAsync((await BackUpAsync("production", fills: 4, by: 1)).Name, default);
        var ledger = own.Manifests().Single().Value.Ledgers[^1].Stored;
        var key = BookKeys.OffloadedLedger(ledger);
        await objects.CompleteAsync(
            "mixed", own with { Records = new Dictionary<string, JsonElement>(own.Records) { [key] = other.Records[key] } },
            default);

        var problem = Assert.Single(await new BackupPlace(_books.Backups).VerifyAsync());
        Assert.StartsWith($"Ledger {ledger} of backup mixed does not fit its journal", problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(LedgerPurpose.Timers, 0)]
    [InlineData(LedgerPurpose.Rewritten, 0)]
    [InlineData(LedgerPurpose.Journal, 1)] // it has grown, and could share its first object
    [InlineData(LedgerPurpose.Journal, -1)]
    internal async Task Ledger_that_differs_only_in_its_first_entry_is_copied_again(LedgerPurpose purpose, int longer)
    {
        const int Entries = 6;
        var (other, ledger) = await WriteAsync(purpose, first: 1, Entries);
        var copy = await (await CopiesAsync(other, null)).CopyAsync(ledger, Entries, default, default);
        var (own, _) = await WriteAsync(purpose, first: 2, Entries + longer);
        var again = await (await CopiesAsync(own, ImageOf(ledger, copy))).CopyAsync(ledger, Entries + longer, default, default);

        await using var backup = await ImageOf(ledger, again).OpenLedgersAsync(_books.Backups, Scheduler.ThreadPool, default);
        Assert.Equal(2, (await (await backup.OpenAsync(ledger)).ReadAsync(new EntryId(0))).Data.Span[0]);
    }

    public void Dispose() => _books.Dispose();

    private async Task ForkAsync()
    {
        await using (var book = await _books.Plain("production").OpenAsync())
            await CopiedBooks.FillAsync(book, 1);
        _books.Copy("production", "staging");
    }

    /// <summary>Each command gets its own entry.</summary>
    private async Task<Backup> BackUpAsync(string name, int fills, int by)
    {
        await using var book = await _books.Plain(name).OpenAsync();
        for (var i = 0; i < fills; i++)
            await CopiedBooks.FillAsync(book, 1, by);
        return await book.BackUpAsync(_books.Backups);
    }

    private async Task<int> RestoreAsync(Backup backup)
    {
        await _books.Plain(backup.Name).RestoreAsync(_books.Backups, new RestoreOptions { Backup = backup.Name });
        await using var book = await _books.Plain(backup.Name).OpenAsync();
        return (await book.ReadAsync<Jar>("one")).State!.Amount;
    }

    private static async Task<(StoredBook Book, LedgerId Ledger)> WriteAsync(LedgerPurpose purpose, byte first, int entries)
    {
        var book = new StoredBook(new MemoryLedgerStore(), new MemoryCoordinator());
        await using var writer = await book.Ledgers.CreateAsync(new LedgerOrigin { Purpose = purpose }.ToBytes());
        await writer.AppendAsync(new[] { first });
        for (var i = 1; i < entries; i++)
            await writer.AppendAsync(new byte[1_500_000]);
        await writer.CloseAsync();
        return (book, writer.Id);
    }

    private async Task<BackupCopies> CopiesAsync(StoredBook book, BookImage? earlier) => new(book.Ledgers, _books.Backups, "ledgers/book",
        await EarlierBackup.OpenAsync(earlier, book, _books.Backups, Scheduler.ThreadPool, default), Scheduler.ThreadPool);

    private static BookImage ImageOf(LedgerId ledger, Tiering.Copies.LedgerCopy copy) => new()
    {
        Book = Guid.Empty, Taken = default, Ends = [0], CutLedgers = [],
        Records = new Dictionary<string, JsonElement> { [BookKeys.OffloadedLedger(ledger)] = JsonElement.Parse(copy.ToBytes()) },
    };
}
