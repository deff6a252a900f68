using Daybook.Orleans.Silo;
using Daybook.Projections;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that place orders, each of which must get one reminder from a timer and one invoice from a reaction.</summary>
internal sealed class Orders(IDaybook book, TimeSpan patience)
{
    /// <summary>Enough for every partition to get some.</summary>
    private const int Batch = 8 * PurseBook.Partitions;

    private int _made;

    /// <summary>How many orders have begun.</summary>
    public int Made => _made;

    /// <summary>Places orders on all partitions, whose timers are pending for a while.</summary>
    public Task PlaceBatchAsync(TimeSpan remindAfter) => Task.WhenAll(Enumerable.Range(0, Batch).Select(_ => PlaceAsync(remindAfter)));

    /// <summary>Places orders until there is no more time, each until its outcome is known.</summary>
    public Task PlaceAsync(int clients, CancellationToken over) => Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
    {
        for (var random = new Random(client); !over.IsCancellationRequested;)
            await PlaceAsync(TimeSpan.FromMilliseconds(random.Next(1_000)));
    }));

    /// <summary>Every timer and every reaction has had exactly one effect, and the read model shows the same as the journals.</summary>
    public async Task CheckAsync(IReadModel<EventCount> counts)
    {
        // No new work may wake the partitions up before this: they must notice by themselves what PostgreSQL has lost.
        await ShownAsync(counts);

        // A repetition would come before the effects of later orders.
        await PlaceBatchAsync(TimeSpan.Zero);
        await ShownAsync(counts);

        await Parallel.ForAsync(1, _made + 1, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (number, token) =>
        {
            var order = await Patience.TryAsync(() => book.ReadAsync<PlacedOrder>(KeyOf(number), cancellationToken: token));
            var invoice = await Patience.TryAsync(() => book.ReadAsync<Invoice>(KeyOf(number), cancellationToken: token));
            Assert.Equal((number, new PlacedOrder(1), new Invoice(1)), (number, order.State, invoice.State));
        });
        Assert.Equal(Expected(), await ReadAsync(counts));
    }

    private static string KeyOf(int number) => $"o{number}";

    private static async Task<Dictionary<string, int>> ReadAsync(IReadModel<EventCount> counts) =>
        (await Patience.TryAsync(() => counts.QueryAsync().ToArrayAsync())).ToDictionary(row => row.Key, row => row.Value.Events);

    private Dictionary<string, int> Expected() => Enumerable.Range(1, _made).Select(KeyOf)
        .SelectMany(key => new[] { ($"order/{key}", 2), ($"invoice/{key}", 1) }).ToDictionary();

    private async Task ShownAsync(IReadModel<EventCount> counts)
    {
        var missing = Expected().ToList();
        try
        {
            await Wait.UntilAsync(async () =>
            {
                var shown = await ReadAsync(counts);
                missing.RemoveAll(stream => shown.GetValueOrDefault(stream.Key) >= stream.Value);
                return missing.Count == 0;
            }, "the read model showed every reminder and invoice", patience);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{e.Message} It lacks events of {missing.Count} streams: {string.Join(", ", missing.Take(10))}", e);
        }
    }

    private async Task PlaceAsync(TimeSpan remindAfter)
    {
        var key = KeyOf(Interlocked.Increment(ref _made));
        Assert.IsType<Outcome.Accepted>(await book.SettleAsync(new PlaceOrder(key, remindAfter), CommandId.From("order", key)));
    }
}
