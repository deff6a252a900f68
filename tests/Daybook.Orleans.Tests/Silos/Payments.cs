using Daybook.Orleans.Silo;
using Daybook.Projections;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that pay from purse to purse and count what must be in each of them.</summary>
internal sealed class Payments(IDaybook book, int purses)
{
    private const int Coins = 1000;
    private readonly int[] _coins = [.. Enumerable.Repeat(Coins, purses)];
    private int _made;

    /// <summary>How many payments were accepted or rejected.</summary>
    public int Made => _made;

    public Task FillAsync() =>
        Task.WhenAll(Enumerable.Range(0, purses).Select(i => book.SettleAsync(new Fill($"p{i}", Coins), CommandId.From("fill", $"{i}"))));

    /// <summary>Pays until there is no more time, each payment until its outcome is known.</summary>
    public Task MakeAsync(int clients, CancellationToken over) =>
        Task.WhenAll(Enumerable.Range(0, clients).Select(client => MakeAsync(client, new Random(client), over)));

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
            var purse = await book.ReadAsync<Purse>($"p{i}");
            Assert.Equal(_coins[i], purse.State!.Coins);
            folded.Add($"p{i}", new PurseTotal(purse.State.Coins, (int)purse.Version.Value));
        }
        Assert.Equal(purses * Coins, _coins.Sum());
        return folded;
    }

    private async Task MakeAsync(int client, Random random, CancellationToken over)
    {
        for (var number = 0; !over.IsCancellationRequested; number++)
        {
            var (from, coins) = (random.Next(purses), random.Next(1, 50));
            var to = (from + 1 + random.Next(purses - 1)) % purses;
            if (await book.SettleAsync(new Pay($"p{from}", $"p{to}", coins),
                CommandId.From($"payer {client}", $"{number}")) is Outcome.Accepted)
                Count(from, to, coins);
            Interlocked.Increment(ref _made);
        }
    }
}
