using Daybook.Servers.Histories;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>
/// Bursts of many clients on a few wallets and one for fees. Batches are in flight for milliseconds, so the workload aims one fault at each
/// burst; run it without other faults.
/// </summary>
internal sealed class HotAccounts
{
    public const string Fees = "fees";
    public static readonly string[] Payers = ["ann", "bob", "cy"];
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private const int Bursts = 3, Clients = 14, CommandsInBurst = 2;
    private static readonly TimeSpan s_untilFault = TimeSpan.FromMilliseconds(15);

    private readonly SimulatedCluster _cluster;
    private readonly Views _views;
    private readonly List<Answer> _answers = [];
    private TaskCompletionSource _burst = new();
    private int _tickets;
    private long _now;

    private HotAccounts(SimulatedCluster cluster) => (_cluster, _views) = (cluster, Views.Begin(cluster.Bug));

    private Random Random => _cluster.Random;

    public static void Register(DaybookBuilder book) =>
        EagerBatches.Install(book.AddHandlers(typeof(WalletHandlers)).AddAggregate<Charity>());

    /// <returns>How many committed commands followed another one in a batch.</returns>
    public static async Task<int> RunAsync(SimulatedCluster cluster)
    {
        var run = new HotAccounts(cluster);
        await Task.WhenAll(Payers.Select(payer => run.SendAsync(new TopUp(++run._tickets, payer, 30), run._tickets))).ConfigureAwait(false);
        cluster.BeginFaults(s_untilFault, () => run._burst.Task);
        for (var i = 0; i < Bursts; i++)
            await Task.WhenAll(run.BurstAsync(), i == 0 ? run.CrashSoonAsync() : Task.CompletedTask).ConfigureAwait(false);
        await cluster.RestAsync().ConfigureAwait(false);
        await HotAccountsCheck.RunAsync(cluster, run._views, run._answers).ConfigureAwait(false);
        cluster.CrashAll();
        return await HotAccountsCheck.RunAsync(cluster, run._views, run._answers).ConfigureAwait(false);
    }

    private Task BurstAsync()
    {
        Interlocked.Exchange(ref _burst, new TaskCompletionSource()).SetResult();
        return _cluster.RunClientsAsync(Clients, async _ =>
        {
            for (var i = 0; i < CommandsInBurst; i++)
                await UseAsync(++_tickets).ConfigureAwait(false);
        });
    }

    /// <summary>Few of the random faults lose entries in flight, so one burst also gets a power cut.</summary>
    private async Task CrashSoonAsync()
    {
        await Task.Delay(s_untilFault * 2 * Random.NextDouble(), _cluster.Time).ConfigureAwait(false);
        _cluster.CrashAll();
    }

    /// <summary>Most payments come from the first payer, whose partition so has long batches, and who often runs out of money.</summary>
    private Task UseAsync(int ticket)
    {
        var payer = Random.Next(2) * Random.Next(Payers.Length);
        var (from, to) = (Payers[payer], Payers[(payer + Random.Next(1, Payers.Length)) % Payers.Length]);
        var twist = Random.Next(4) == 0 ? Enum.GetValues<Twist>()[Random.Next(Enum.GetValues<Twist>().Length)] : Twist.None;
        return Random.Next(12) switch
        {
            0 or 1 => ReadAsync(Random.Next(2) == 0 ? Fees : from, ticket),
            2 => SendAsync(new Audit(ticket, [from, to, Fees]), ticket),
            3 or 4 => SendAsync(new TopUp(ticket, from, Random.Next(1, 20)), ticket),
            _ => SendAsync(new Spend(ticket, from, to, Fees, Random.Next(1, 20), twist), ticket),
        };
    }

    private async Task ReadAsync(string key, int ticket)
    {
        var began = Tick();
        var read = await _cluster.ReadAsync<Wallet>(key).ConfigureAwait(false);
        _answers.Add(new Answer(ticket, null, _views.NoteRead(ticket, key, read.State), began, Tick()));
    }

    /// <summary>Some clients send a retry while the first attempt is in flight.</summary>
    private Task SendAsync<TCommand>(TCommand command, int ticket)
        where TCommand : notnull
    {
        var (id, began) = (_cluster.NewId(), Tick());
        var first = AttemptAsync(id);
        return Random.Next(5) > 0 ? first
            : Task.WhenAll(first, AttemptAsync(_cluster.Bug == ClusterBug.BatchedRetry ? _cluster.NewId() : id));

        async Task AttemptAsync(CommandId sentAs)
        {
            object result;
            try
            {
                result = await _cluster.SendAsync(command, sentAs).ConfigureAwait(false);
            }
            catch (DaybookException e)
            {
                result = e;
            }
            _answers.Add(new Answer(ticket, command, result, began, Tick()));
        }
    }

    private LogicalTime Tick() => new(_now++);
}

/// <summary>The final answer that a client got.</summary>
/// <param name="Ticket">Identifies the command or read. A retry has the ticket of its first attempt.</param>
/// <param name="Command">The command; null for a read.</param>
/// <param name="Result">An <see cref="Outcome"/>, a <see cref="DaybookException"/>, or the <see cref="View"/> of a read.</param>
/// <param name="Began">When the first attempt was sent.</param>
/// <param name="Ended">When the answer came.</param>
internal sealed record Answer(int Ticket, object? Command, object Result, LogicalTime Began, LogicalTime Ended);
