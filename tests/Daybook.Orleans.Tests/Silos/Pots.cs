using System.Collections.Concurrent;
using Daybook.Orleans.Silo;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that pour among a few pots, and read all of them at one moment after each time.</summary>
internal sealed class Pots(IDaybook book)
{
    private static readonly string[] s_keys = [.. Enumerable.Range(0, 6).Select(i => $"t{i / 3}:{i}")];

    private readonly ConcurrentQueue<long[]> _reads = [];
    private int _begun;
    private int _poured;

    /// <summary>Works until there is no more time. It fails at the first read whose total is not zero.</summary>
    public Task UseAsync(int clients, CancellationToken over) =>
        Task.WhenAll(Enumerable.Range(0, clients).Select(client => UseAsync(new Random(client), over)));

    /// <summary>The reads fit into one order, and both events of each transaction have the same time.</summary>
    /// <returns>A line for the output of the test.</returns>
    public async Task<string> CheckAsync()
    {
        Assert.Equal(2 * _poured, (await ReadAsync(s_keys)).Sum());
        var ordered = _reads.OrderBy(versions => versions.Sum()).ToArray();
        Assert.All(ordered.Zip(ordered.Skip(1)),
            pair => Assert.All(pair.First.Zip(pair.Second), pot => Assert.True(pot.First <= pot.Second)));

        var events = new List<RecordedEvent>();
        foreach (var key in s_keys)
            events.AddRange(await Patience.TryAsync(() => book.Streams.ReadAsync(StreamId.For("pot", key)).ToListAsync()));
        Assert.NotEmpty(events);
        Assert.All(events.GroupBy(e => e.Metadata.CommandId), pour => Assert.Single(pour.DistinctBy(e => e.Metadata.Time)));
        return $"{_reads.Count:N0} reads of {s_keys.Length} pots at one moment, each with the total 0";
    }

    private async Task UseAsync(Random random, CancellationToken over)
    {
        var keys = s_keys.ToArray();
        while (!over.IsCancellationRequested)
        {
            random.Shuffle(keys);
            var id = CommandId.From("pour", $"{Interlocked.Increment(ref _begun)}");
            Assert.IsType<Outcome.Accepted>(await book.SettleAsync(new Pour(keys[0], keys[1], random.Next(1, 100)), id));
            var known = Interlocked.Increment(ref _poured);
            random.Shuffle(keys);
            Assert.InRange((await ReadAsync(keys)).Sum(), 2 * known, long.MaxValue);
        }
    }

    /// <returns>The versions, by the names of the pots.</returns>
    private async Task<long[]> ReadAsync(string[] keys)
    {
        var pots = await Patience.TryAsync(() => book.ReadTogetherAsync<Pot>(keys));
        Assert.True(pots.Sum(pot => pot.State?.Amount ?? 0) == 0, $"The total is not 0: {string.Join(", ", pots)}");
        long[] versions = [.. pots.OrderBy(pot => pot.Stream.Value, StringComparer.Ordinal).Select(pot => pot.Version.Value)];
        _reads.Enqueue(versions);
        return versions;
    }
}
