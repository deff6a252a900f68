using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Servers.Leaks;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Books;

/// <summary>Neither a rebuild nor a backup that follows an older one brings back what was removed.</summary>
public sealed class HealedRemovalTests
{
    private const string Redacted = "4111111111111111", OfTenant = "5500005555555559", Kept = "340000000000009";
    private const string DeletedKey = "customer-of-the-deleted-tenant";
    private const int Sales = 3000;

    private readonly SalesBook _sales = new();

    [Theory, InlineData("Heads"), InlineData("Commands"), InlineData("Summaries"), InlineData("RecoveryPoint"), Soak]
    public async Task Redacted_value_and_deleted_tenant_stay_removed(string kind)
    {
        await FillAndRemoveAsync();
        var (damaged, restored) = (await _sales.DamageAsync(Enum.Parse<LedgerPurpose>(kind)), new SalesBook());

        await _sales.BackUpAsync();
        await Builder(restored).RestoreAsync(_sales.Backups, new() { SideEffectsOff = false });
        Assert.True(await BookDoctor.ExamineAsync(_sales.Stored, apply: true, _ => { }, default));

        Assert.Null((await _sales.ManifestAsync()).FindDerived(damaged));
        await ExpectRemovedAsync(_sales);
        await ExpectRemovedAsync(restored);
        Assert.DoesNotContain(damaged, await _sales.Ledgers.ListAsync().ToListAsync());
    }

    private static DaybookBuilder Builder(SalesBook sales) => sales.Builder().AddHandlers(typeof(CardHandlers)).AddTimers();

    private static CommandId NewId() => new(Guid.NewGuid());

    private static async Task ExpectRemovedAsync(SalesBook sales)
    {
        await using var book = await Builder(sales).OpenAsync();
        await SalesBook.ExpectAsync(book, Sales);
        Assert.Equal(new Payer("[redacted]", 1), (await book.ReadAsync<Payer>("ann")).State);
        Assert.Equal(new Payer(Kept, 3), (await book.ForTenant("south").ReadAsync<Payer>("bob")).State);
        await book.OwnerOf(default).Heads.FlushAsync();

        var stored = (await StoredPartition.ReplayAsync(sales.Ledgers, sales.Records, default, default))!;
        Assert.Equal(2, await stored.StreamsAsync("payer/", default).CountAsync());
        Assert.Empty((await new LeakSearch(Redacted, OfTenant, DeletedKey).InLedgersAsync(sales.Ledgers.Intact)).Places);
        Assert.NotEmpty((await new LeakSearch(Kept).InLedgersAsync(sales.Ledgers.Intact)).Places);
    }

    private async Task FillAndRemoveAsync()
    {
        await using var book = await Builder(_sales).OpenAsync();
        await book.SendAsync(new ChargeCard("ann", "inn", Redacted, 1), NewId());
        await book.ForTenant("north").SendAsync(new ChargeCard(DeletedKey, "inn", OfTenant, 2), NewId());
        await book.ForTenant("south").SendAsync(new ChargeCard("bob", "inn", Kept, 3), NewId());
        await SalesBook.SellAsync(book, 0, Sales);
        await SalesBook.SettleAsync(book);
        await _sales.BackUpAsync();

        using var limit = new CancellationTokenSource(5 * Wait.Limit);
        await book.Admin.RedactAsync(new(new StreamId("payer/ann"), [1], [new("card")], "PCI"), cancellationToken: limit.Token);
        await book.Admin.DeleteTenantAsync("north", cancellationToken: limit.Token);
        await SalesBook.SettleAsync(book);
    }
}
