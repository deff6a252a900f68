using Daybook.Core.Log;
using Daybook.Tiering.Tests.Support;
using Xunit.Abstractions;

namespace Daybook.Tiering.Tests.Backups;

public sealed class BackupCostTests(ITestOutputHelper output)
{
    private const int Sales = 50_000;

    [Fact]
    public void Token_of_a_side_ledger_keeps_its_bytes()
    {
        var origin = new LedgerOrigin { Purpose = LedgerPurpose.Heads, Token = new Guid("6f2d2a5e-0000-4000-8000-000000000001") };

        Assert.True(origin.ToBytes().AsSpan().EndsWith(""","token":"6f2d2a5e-0000-4000-8000-000000000001"}"""u8));
        Assert.Equal(origin, LedgerOrigin.TryRead(origin.ToBytes()));
    }

    [Fact]
    public async Task Backup_after_one_percent_has_changed_reads_at_most_three_percent_of_the_book()
    {
        var sales = new SalesBook { Options = options => options.CommandWindow = 2 * Sales };
        await using var book = await sales.Builder().OpenAsync();
        await SalesBook.SellAsync(book, 0, Sales);
        await SalesBook.SettleAsync(book);
        var size = (await sales.BackUpAsync()).CopiedBytes;
        await SalesBook.SellAsync(book, Sales, Sales / 100);
        await book.IdleAsync();

        var before = sales.Ledgers.BytesRead;
        await sales.BackUpAsync();
        var read = sales.Ledgers.BytesRead - before;

        output.WriteLine($"The backup read {read:N0} of {size:N0} bytes: {100.0 * read / size:F2} %");
        Assert.InRange(read, size / 200, size * 3 / 100);
        await sales.ExpectRestoredAsync(Sales + (Sales / 100));
    }
}
