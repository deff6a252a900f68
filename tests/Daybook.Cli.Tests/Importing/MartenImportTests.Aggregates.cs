using Daybook.Embedded;
using Daybook.Servers.Debian;

namespace Daybook.Cli.Tests.Importing;

public sealed partial class MartenImportTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task One_aggregate_class_has_the_same_state_in_Marten_and_after_the_import()
    {
        await using var marten = await StoreAsync("shared", _ => { });
        await using var session = marten.LightweightSession();
        var id = session.Events.StartStream<SharedWallet>(
            new WalletOpened("amy", s_day), new WalletChanged(0.5m, Reason.Gift), new WalletChanged(3, Reason.Sale)).Id;
        await session.SaveChangesAsync();
        await NameAsync("wallet_opened", "wallet_changed", "shared_wallet", "shared-wallet/{id}");

        Assert.Equal(0, (await ImportAsync("shared")).Code);
        await using var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).AddAggregate<SharedWallet>()
            .Configure(o => o.Partitions = 2).OpenAsync();
        SharedWallet?[] both =
            [await session.Events.AggregateStreamAsync<SharedWallet>(id), (await book.ReadAsync<SharedWallet>(id)).State];

        Assert.All(both, wallet => Assert.Equal((id, "amy"), (wallet!.Id, wallet.Owner)));
        Assert.All(both, wallet => Assert.Equal([0.5m, 3], wallet!.Amounts));
    }
}
