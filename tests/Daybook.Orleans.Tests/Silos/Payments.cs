using Daybook.Orleans.Silo;
using Daybook.Projections;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that pay from purse to purse and count what must be in each of them.</summary>
internal sealed class Payments(IDaybook book, int purses)
{
    private const int Coins = 1000;
    private readonly int[] _coins = [.. Enumerable.Repeat(Coins, purses)];
    private int _begun;
    private int _made;

    /// <summary>How many payments were accepted or rejected.</summary>
    public int Made => _made;

    /// <summary>Three purses in a row have the same key prefix.</summary>
    public static string KeyOf(int purse) => $"g{purse / 3}:p{purse}";

    /// <summary>A second call retries the same commands.</summary>
    public Task FillAsync() =>
        Task.WhenAll(Enumerable.Range(0, purses).Select(i => book.SettleAsync(new Fill(KeyOf(i), Coins), CommandId.From("fill", $"{i}"))));

    /// <summary>Pays until there is no more time, each payment until its outcome is known.</summary>
    public Task MakeAsync(int clients, CancellationToken over) =>
        Task.WhenAll(Enumerable.Range(0, clients).Select(client => MakeAsync(new Random(client), over)));

    /// <summary>Counts an accepted move of coins, which may be one that another client made.</summary>
    public void Count(int from, int to, int coins)
    {
        Interlocked.Add(ref _coins[from], -coins);
        Interlocked.Add(ref _coins[to], coins);
    }

    /// <summary>Every payment that was accepted was made once, and no other; the read model comes to show the same.</summary>
    public async Task CheckAsync(IReadModel<PurseTotal> totals)
    {
        var folded = await CheckAsync();
        await Wait.UntilAsync(
            async () => (await totals.QueryAsync().ToArrayAsync()).Count(shown => folded[shown.Key] == shown.Value) == purses,
            "the read model showed what is in the purses");
    }

    /// <summary>Every payment that was accepted was made once, and no other.</summary>
    /// <returns>What a read model must show.</returns>
    public async Task<IReadOnlyDictionary<string, PurseTotal>> CheckAsync()
    {
        var folded = new Dictionary<string, PurseTotal>();
        for (var i = 0; i < purses; i++)
        {
            var purse = await book.ReadAsync<Purse>(KeyOf(i));
            Assert.Equal(_coins[i], purse.State!.Coins);
            folded.Add(KeyOf(i), new PurseTotal(purse.State.Coins, (int)purse.Version.Value));
        }
        Assert.Equal(purses * Coins, _coins.Sum());
        return folded;
    }

    private async Task MakeAsync(Random random, CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            var (from, coins) = (random.Next(purses), random.Next(1, 50));
            var to = (from + 1 + (random.Next(2) == 0 ? 0 : random.Next(purses - 1))) % purses; // a third stay within a key prefix
            if (await book.SettleAsync(new Pay(KeyOf(from), KeyOf(to), coins),
                CommandId.From("payment", $"{Interlocked.Increment(ref _begun)}")) is Outcome.Accepted)
                Count(from, to, coins);
            Interlocked.Increment(ref _made);
        }
    }
}
