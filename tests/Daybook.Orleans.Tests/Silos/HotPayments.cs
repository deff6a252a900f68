using System.Collections.Concurrent;
using Daybook.Orleans.Silo;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that pay among a few purses of <see cref="Payments"/>, with a fee for the first purse, so that batches form.</summary>
internal sealed class HotPayments(IDaybook book, Payments payments)
{
    private const int Fees = 0, Purses = 4;

    /// <summary>The partition that coordinated each accepted payment with a fee; null if that was in the former book.</summary>
    private readonly ConcurrentDictionary<CommandId, PartitionId?> _coordinators = [];
    private int _begun;

    /// <summary>Pays until there is no more time, each payment until its outcome is known.</summary>
    public Task MakeAsync(int clients, CancellationToken over) =>
        Task.WhenAll(Enumerable.Range(0, clients).Select(client => MakeAsync(new Random(client), over)));

    /// <summary>Call it between two runs of the clients.</summary>
    public void Repartitioned()
    {
        foreach (var id in _coordinators.Keys)
            _coordinators[id] = null;
    }

    /// <summary>The stream of the fee purse has each fee once, and shows that batches formed: two fees that another partition decided at
    /// the same instant were not separated by a round of two-phase commit.</summary>
    /// <returns>A line for the output of the test.</returns>
    public async Task<string> CheckAsync()
    {
        var fees = await book.Streams.ReadAsync(StreamId.For("purse", Payments.KeyOf(Fees)))
            .Where(e => _coordinators.ContainsKey(e.Metadata.CommandId)).ToListAsync();
        Assert.Equal(_coordinators.Count, fees.Count);
        Assert.Distinct(fees.Select(fee => fee.Metadata.CommandId));
        var remote = fees.FindAll(fee => _coordinators[fee.Metadata.CommandId] is { } other && other != fee.Position.Partition);
        var batched = remote.Zip(remote.Skip(1)).Count(pair => pair.First.Metadata.Time == pair.Second.Metadata.Time);
        Assert.True(batched > 0, $"None of {fees.Count:N0} payments with a fee was batched.");
        return $"{fees.Count:N0} payments with a fee, of which at least {batched:N0} followed another in a batch";
    }

    private async Task MakeAsync(Random random, CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            var id = CommandId.From("hot payment", $"{Interlocked.Increment(ref _begun)}");
            var (from, coins) = (random.Next(Purses), random.Next(1, 300));
            var to = (from + random.Next(1, Purses)) % Purses;
            await (random.Next(100) == 0 ? PayOutAsync(id, 1 + to, coins) : PayAsync(id, 1 + from, 1 + to, coins, random.Next(10) == 0));
        }
    }

    /// <summary>An impatient client sends its retry while the first attempt is in flight.</summary>
    private async Task PayAsync(CommandId id, int from, int to, int coins, bool isImpatient)
    {
        var payment = new PayWithFee(Payments.KeyOf(from), Payments.KeyOf(to), Payments.KeyOf(Fees), coins);
        var outcomes = await Task.WhenAll(Enumerable.Range(0, isImpatient ? 2 : 1).Select(_ => book.SettleAsync(payment, id)));
        Assert.Equal(outcomes[0], outcomes[^1]);
        if (outcomes[0] is not Outcome.Accepted accepted)
            return;
        payments.Count(from, to, coins);
        payments.Count(from, Fees, 1);
        _coordinators[id] = accepted.Position.Partition;
    }

    /// <summary>Returns fees to a payer, who would otherwise run out of coins.</summary>
    private async Task PayOutAsync(CommandId id, int to, int coins)
    {
        if (await book.SettleAsync(new Pay(Payments.KeyOf(Fees), Payments.KeyOf(to), coins), id) is Outcome.Accepted)
            payments.Count(Fees, to, coins);
    }
}
