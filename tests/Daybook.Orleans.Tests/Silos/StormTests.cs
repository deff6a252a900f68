using System.Diagnostics;
using Daybook.Servers.Debian;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>
/// A book on real silos, bookies, ZooKeeper servers and a PostgreSQL that fail every few seconds while clients use it. DAYBOOK_STORM sets
/// the number of transactions, with four faults for each 10,000 and at least four; DAYBOOK_CHAOS_SEED sets the seed of the faults.
/// With an odd seed the book gets placement groups halfway, and with an even one it loses them.
/// </summary>
[Integration]
public sealed class StormTests(ITestOutputHelper output)
{
    private const int TransactionsPerFault = 10_000;
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    [SkippableFact(typeof(MissingToolException))]
    public async Task T1_T13_T14_T15_F1_F4_O3_O5_commands_timers_and_reactions_happen_once_and_in_order_whatever_fails()
    {
        var transactions = Setting.Number("DAYBOOK_STORM", Tier.Size(2_000, soak: 100_000));
        var seed = Setting.Number("DAYBOOK_CHAOS_SEED", 20_261_221);
        var (first, second) = StormPhase.Halves(seed % 2 != 0, seed, Math.Max(1, transactions / TransactionsPerFault), transactions);
        await using var cluster = await SiloCluster.StartAsync(first.Rule);
        var book = new CurrentBook(() => cluster.Book);
        var (payments, lists, orders) = (new Payments(book, purses: 1_000), new Lists(book), new Orders(book, s_patience));
        var (hot, pots, start) = (new HotPayments(book, payments), new Pots(book), Stopwatch.GetTimestamp());

        await RunAsync(first);
        var chain = await PurseChainCheck.ReadAsync(cluster.ReadModels);
        await orders.PlaceBatchAsync(StormPhase.Pause);
        await cluster.RepartitionAsync(second).WaitAsync(3 * s_patience);
        hot.Repartitioned();
        await RunAsync(second);
        for (var crash = 0; crash < Tier.Size(0, soak: 3); crash++)
        {
            await orders.PlaceBatchAsync(remindAfter: TimeSpan.FromSeconds(2));
            await cluster.Postgres.RestartAsync(); // loses its last commits, while the book is idle
        }

        output.WriteLine($"{payments.Made:N0} payments, {orders.Made:N0} orders and {lists.Made:N0} uses of lists in " +
            $"{Stopwatch.GetElapsedTime(start).TotalSeconds:N0} s");
        await orders.CheckAsync(cluster.Counts);
        await payments.CheckAsync(cluster.Totals);
        await PurseSumCheck.RunAsync(cluster.ReadModels, cluster.Totals);
        await PurseChainCheck.RunAsync(cluster.ReadModels, book, chain);
        await lists.CheckAsync();
        output.WriteLine(await pots.CheckAsync());
        output.WriteLine(await hot.CheckAsync());

        async Task RunAsync(StormPhase phase)
        {
            output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} the placement rule is '{phase.Rule}'");
            await payments.FillAsync();
            await orders.PlaceBatchAsync(remindAfter: TimeSpan.FromSeconds(2)); // pending when the first faults come
            await phase.RunAsync(hasDone => new Storm(cluster, phase.Seed, output).RageAsync(phase.Faults, hasDone),
                over => Task.WhenAll(payments.MakeAsync(clients: Tier.Size(20, soak: 200), over), lists.UseAsync(clients: 8, over),
                    orders.PlaceAsync(clients: 4, over), hot.MakeAsync(clients: 50, over), pots.UseAsync(Tier.Size(3, soak: 8), over)),
                () => payments.Made + lists.Made, s_patience);
        }
    }
}
