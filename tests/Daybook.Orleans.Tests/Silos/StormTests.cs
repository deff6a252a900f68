using System.Diagnostics;
using Daybook.Servers.Debian;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>
/// A book on real silos, bookies, ZooKeeper servers and a PostgreSQL that fail every few seconds while clients use it. DAYBOOK_STORM sets
/// the number of transactions, with four faults for each 10,000 and at least four; DAYBOOK_CHAOS_SEED sets the seed of the faults.
/// </summary>
[Integration]
public sealed class StormTests(ITestOutputHelper output)
{
    private const int TransactionsPerFault = 10_000;
    private const int Progress = 100;
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    [SkippableFact(typeof(MissingToolException))]
    public async Task T1_T13_T14_T15_F1_F4_O3_O5_commands_timers_and_reactions_happen_once_and_in_order_whatever_fails()
    {
        var transactions = Setting.Number("DAYBOOK_STORM", Tier.Size(2_000, soak: 100_000));
        var seed = Setting.Number("DAYBOOK_CHAOS_SEED", 20_261_221);
        await using var cluster = await SiloCluster.StartAsync();
        var (payments, lists, storm) = (new Payments(cluster.Book, purses: 1_000), new Lists(cluster.Book),
            new Storm(cluster, seed, output));
        var (orders, hot) = (new Orders(cluster.Book, s_patience), new HotPayments(cluster.Book, payments));
        var pots = new Pots(cluster.Book);
        await payments.FillAsync();
        await orders.PlaceBatchAsync(remindAfter: TimeSpan.FromSeconds(2)); // pending when the first faults come
        var start = Stopwatch.GetTimestamp();
        using var over = new CancellationTokenSource();
        var working = Task.WhenAll(payments.MakeAsync(clients: Tier.Size(20, soak: 200), over.Token),
            lists.UseAsync(clients: 8, over.Token), orders.PlaceAsync(clients: 4, over.Token),
            hot.MakeAsync(clients: 50, over.Token), pots.UseAsync(clients: Tier.Size(3, soak: 8), over.Token));

        await storm.RageAsync(Math.Max(1, transactions / TransactionsPerFault), async part =>
        {
            while (!working.IsCompleted && Made() < part * transactions)
                await GoOnAsync(Made() + Progress);
        });
        await over.CancelAsync();
        await working.WaitAsync(s_patience);
        for (var crash = 0; crash < Tier.Size(0, soak: 3); crash++)
        {
            await orders.PlaceBatchAsync(remindAfter: TimeSpan.FromSeconds(2));
            await cluster.Postgres.RestartAsync(); // loses its last commits, while the book is idle
        }

        output.WriteLine($"{payments.Made:N0} payments, {orders.Made:N0} orders and {lists.Made:N0} uses of lists in " +
            $"{Stopwatch.GetElapsedTime(start).TotalSeconds:N0} s");
        await orders.CheckAsync(cluster.Counts);
        await payments.CheckAsync(cluster.Totals);
        await PurseSumCheck.RunAsync(cluster.Postgres.ConnectionString, cluster.Totals);
        await lists.CheckAsync();
        output.WriteLine(await pots.CheckAsync());
        output.WriteLine(await hot.CheckAsync());

        int Made() => payments.Made + lists.Made;

        Task GoOnAsync(int made) => Wait.UntilAsync(
            () => working.IsCompleted || Made() >= made, $"clients made transaction {made:N0}", s_patience); // however slow the machine is
    }
}
