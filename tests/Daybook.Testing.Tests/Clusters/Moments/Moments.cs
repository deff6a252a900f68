using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>
/// Bursts of clients that move money among the tills and read all of them at one moment. The workload aims a fault at each burst; run it
/// without other faults.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="readsApart">A seeded bug: the tills are read one after the other.</param>
internal sealed class Moments(SimulatedCluster cluster, bool readsApart = false)
{
    private const int Bursts = 3, Clients = 10, CallsInBurst = 3, InEachTill = 30;

    private static readonly string[] s_tills = ClusterWorkload.Tills;
    private static readonly TimeSpan s_untilFault = TimeSpan.FromMilliseconds(15);

    private readonly List<long[][]> _reads = [];
    private readonly int[] _accepted = new int[s_tills.Length];
    private TaskCompletionSource _burst = new();

    public static void Register(DaybookBuilder book) => EagerBatches.Install(book.AddHandlers(typeof(ClusterHandlers)));

    public async Task RunAsync()
    {
        Looks.Begin();
        await ShiftAsync(s_tills, [.. s_tills.Select(_ => InEachTill)]).ConfigureAwait(false);
        cluster.BeginFaults(s_untilFault, () => _burst.Task);
        for (var i = 0; i < Bursts; i++)
        {
            Interlocked.Exchange(ref _burst, new TaskCompletionSource()).SetResult();
            await Task.WhenAll(cluster.RunClientsAsync(Clients, _ => UseAsync()), i == 0 ? CrashSoonAsync() : Task.CompletedTask)
                .ConfigureAwait(false);
        }
        await cluster.RestAsync().ConfigureAwait(false);
        cluster.CrashAll();
        await ReadAsync().ConfigureAwait(false);
        CheckOrder();
        await CheckTimesAsync().ConfigureAwait(false);
    }

    private static void Expect(bool holds, Func<string> otherwise)
    {
        if (!holds)
            throw new SimulationException($"moments: {otherwise()}");
    }

    private static string Describe(long[][] read) => string.Join(", ", read.Select(till => $"[{string.Join(' ', till)}]"));

    private async Task CrashSoonAsync()
    {
        await Task.Delay(s_untilFault * 2 * cluster.Random.NextDouble(), cluster.Time).ConfigureAwait(false);
        cluster.CrashAll();
    }

    private async Task UseAsync()
    {
        for (var i = 0; i < CallsInBurst; i++)
        {
            var amount = cluster.Random.Next(1, 20);
            await (cluster.Random.Next(2) == 0 ? ReadAsync() : ShiftAsync(Shuffled()[..2], [-amount, amount])).ConfigureAwait(false);
        }
    }

    private async Task ShiftAsync(string[] tills, int[] by)
    {
        if (await cluster.SendAsync(new Shift(tills, by)).ConfigureAwait(false) is not Outcome.Accepted)
            return;
        foreach (var till in tills)
            _accepted[Array.IndexOf(s_tills, till)]++;
    }

    /// <summary>A read has all the money, and at least what any client knew when it began.</summary>
    private async Task ReadAsync()
    {
        var known = _accepted.Select((count, i) => _reads.Select(earlier => earlier[i].Length).Append(count).Max()).ToArray();
        var keys = Shuffled();
        var found = readsApart
            ? await Task.WhenAll(keys.Select(key => cluster.ReadAsync<Till>(key).AsTask())).ConfigureAwait(false)
            : await cluster.InsistAsync(book => book.ReadTogetherAsync<Till>(keys)).ConfigureAwait(false);
        var tills = Array.ConvertAll(s_tills, key => found[Array.IndexOf(keys, key)]);
        var (read, total) = (Array.ConvertAll(tills, till => till.State?.Looks ?? []), tills.Sum(till => till.State?.Amount));
        Expect(total == InEachTill * tills.Length, () => $"the total was {total} in {Describe(read)}");
        Expect(tills.All(till => till.Version.Value == till.State!.Looks.Length), () => $"the versions are not those of {Describe(read)}");
        Expect(read.Zip(known).All(till => till.First.Length >= till.Second),
            () => $"{Describe(read)} was read after the versions {string.Join(", ", known)} were known");
        _reads.Add(read);
    }

    /// <summary>Each read continues the one before it, up to the last. So none has seen a state that was tentative, or lost.</summary>
    private void CheckOrder()
    {
        var ordered = _reads.SkipLast(1).OrderBy(read => read.Sum(till => till.Length)).Append(_reads[^1]).ToArray();
        foreach (var (earlier, later) in ordered.Zip(ordered.Skip(1)))
        {
            Expect(earlier.Zip(later).All(till => till.Second.AsSpan().StartsWith(till.First)),
                () => $"{Describe(later)} does not continue {Describe(earlier)}");
        }
    }

    private async Task CheckTimesAsync()
    {
        var events = new List<RecordedEvent>();
        foreach (var stream in s_tills.Select(till => StreamId.For("till", till)))
            events.AddRange(await cluster.InsistAsync(book => book.Streams.ReadAsync(stream).ToListAsync()).ConfigureAwait(false));
        foreach (var command in events.GroupBy(e => e.Metadata.CommandId))
        {
            Expect(command.Count() > 1 && command.DistinctBy(e => e.Metadata.Time).Count() == 1,
                () => $"the events of a transaction have the times {string.Join(", ", command.Select(e => e.Metadata.Time.Ticks))}");
        }
    }

    private string[] Shuffled()
    {
        var keys = s_tills.ToArray();
        cluster.Random.Shuffle(keys);
        return keys;
    }
}
