using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using static Daybook.Core.Tests.Heads.PagedBook;

namespace Daybook.Core.Tests.Heads;

/// <summary>The tool and the checks at startup read a partition while its owner runs.</summary>
public sealed class ReplacedRecoveryPointTests
{
    private readonly PagedBook _book = new();

    [Fact]
    public async Task Replay_starts_again_when_the_owner_replaces_the_recovery_point()
    {
        var first = await WriteRecoveryPointAsync(firstWallet: 1);
        var ledgers = new Overtaken(_book.Ledgers, first, async () =>
        {
            await WriteRecoveryPointAsync(firstWallet: 1001);
            Assert.DoesNotContain(first, await _book.Stored.ListAsync().ToListAsync());
        });

        var stored = await StoredPartition.ReplayAsync(ledgers, _book.Records, default, default);

        Assert.Equal(2000, await stored!.StreamsAsync("wallet/", default).CountAsync());
    }

    [Fact]
    public async Task Recovery_point_that_is_lost_is_reported()
    {
        await _book.Stored.DeleteAsync(await WriteRecoveryPointAsync(firstWallet: 1));

        var failure = await Assert.ThrowsAsync<DaybookException>(
            () => StoredPartition.ReplayAsync(_book.Ledgers, _book.Records, default, default).AsTask());

        Assert.Equal(ErrorCode.NoSuchLedger, failure.Code);
    }

    private async Task<LedgerId> WriteRecoveryPointAsync(int firstWallet)
    {
        await using (var book = await _book.OpenAsync())
        {
            await FillAsync(book, firstWallet, 1000);
            await book.Jobs.IdleAsync();
        }
        return (await _book.ManifestAsync()).RecoveryPoint!.Ledger;
    }

    private sealed class Overtaken(ILedgerStore inner, LedgerId point, Func<Task> overtake) : ForwardingLedgers(inner)
    {
        public override async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken)
        {
            if (ledger == point)
                await overtake();
            return await base.OpenAsync(ledger, cancellationToken);
        }
    }
}
