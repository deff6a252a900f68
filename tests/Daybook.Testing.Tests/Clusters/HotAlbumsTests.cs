using Daybook.Testing.Clusters;
using Daybook.Testing.Faults;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Processes that fail while they write and read ten times what their memory tier holds. Their under-store lies.</summary>
public sealed class HotAlbumsTests
{
    private static int Seeds => Tier.Size(1, soak: 6);
    private const int Clients = 5;
    private const int PhotoBytes = 60_000; // about a page
    private const int PhotosInBetween = 24; // more than the memory tier holds
    private static readonly string[] s_hot = ["hot-1", "hot-2", "hot-3"];
    private readonly FaultyUnderStore _under = LyingUnderStore.Create();
    private readonly Func<string, Exception?>? _failures;
    private readonly ProcessTiers _tiers;
    private long _mostMemory;

    public HotAlbumsTests() => (_failures, _tiers) = (_under.Throw, new ProcessTiers(_under));

    [Fact, Soak]
    public void K6_K7_memory_of_failing_processes_keeps_to_its_budget_and_what_is_hot_stays_in_it() =>
        SimulatedCluster.Explore(Seeds, Register, RunAsync, new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1) });

    private void Register(DaybookBuilder book)
    {
        book.AddHandlers(typeof(AlbumHandlers));
        _tiers.Register(book, after: TimeSpan.Zero);
    }

    private async Task RunAsync(SimulatedCluster cluster)
    {
        _tiers.Clear();
        (_mostMemory, _under.Throw) = (0, _failures);
        var tick = TimeSpan.FromMilliseconds(10);
        using var watching = cluster.Time.CreateTimer(_ => _mostMemory = Math.Max(_mostMemory, _tiers.MostMemory), null, tick, tick);
        foreach (var album in s_hot)
            await cluster.SendAsync(new Shoot(album, 1, PhotoBytes)).ConfigureAwait(false);
        await Task.WhenAll(Enumerable.Range(1, Clients).Select(client => UseAsync(cluster, $"cold-{client}"))).ConfigureAwait(false);
        await cluster.RestAsync().ConfigureAwait(false);
        await ExpectHotAsync(cluster).ConfigureAwait(false);
        await ExpectTailAsync(cluster).ConfigureAwait(false);
        Expect(_mostMemory <= ProcessTiers.Budget * 11 / 10, $"K6: the memory tier of a process had {_mostMemory} bytes");
    }

    private static async Task UseAsync(SimulatedCluster cluster, string album)
    {
        for (var i = 0; i < 12; i++)
        {
            await cluster.SendAsync(new Shoot(album, 4, PhotoBytes)).ConfigureAwait(false);
            if (i % 4 == 3)
                await cluster.InsistAsync(async book => await book.Streams.ReadAsync(StreamId.For("album", album)).CountAsync()
                    .ConfigureAwait(false)).ConfigureAwait(false);
        }
        for (var i = 0; i < 70; i++)
            await cluster.SendAsync(new Shoot(album, 1, 1)).ConfigureAwait(false); // moves the recovery point on
    }

    private async Task ExpectHotAsync(SimulatedCluster cluster)
    {
        cluster.CrashAll(); // nothing is in memory now
        var epoch = (await cluster.RestAsync().ConfigureAwait(false)).Partitions[0].Epoch!.Value.Value;
        await Task.Delay(TimeSpan.FromMinutes(3), cluster.Time).ConfigureAwait(false); // ledgers leave their own store
        var book = await cluster.RestAsync().ConfigureAwait(false); // another process may have tried the failing uploads
        Expect(book.Partitions[0].Epoch!.Value.Value - epoch <= 2, "the book moved more than twice");
        Take();
        (_under.Changes, var lies) = (null, _under.Changes);
        await Task.WhenAll(Enumerable.Range(0, 30).Select(i => LookAsync(book, s_hot[i % s_hot.Length]))).ConfigureAwait(false);
        var hot = Take();
        Expect(hot.Distinct().Count() == hot.Count, $"K7: {hot.Count - hot.Distinct().Count()} parts were fetched again at the same time");
        _under.Changes = lies;
        var (photos, looks, misses, replayed) = (0, 0, 0, 0L);
        await foreach (var next in book.Streams.ReadAllAsync().ConfigureAwait(false))
        {
            if (next.Recorded.Data.Length < PhotoBytes || ++photos % PhotosInBetween != 0)
                continue;
            var before = Take();
            foreach (var album in s_hot)
                await LookAsync(book, album).ConfigureAwait(false);
            var after = Take();
            (looks, misses) = (looks + hot.Count, misses + after.Count(hot.Contains));
            replayed += before.Concat(after).Sum(part => (long)part.Bytes);
        }
        Expect(misses * 10 <= looks, $"K7: {misses} of {looks} reads of what is hot missed");
        Expect(replayed >= 10 * ProcessTiers.Budget, $"only {replayed} bytes were replayed from the under-store");
    }

    /// <summary>What the next owner replays has not left its own store: it needs no under-store.</summary>
    private async Task ExpectTailAsync(SimulatedCluster cluster)
    {
        _under.Throw = _ => new DaybookException(ErrorCode.Unavailable, "The under-store is away.");
        cluster.CrashAll();
        await cluster.SendAsync(new Shoot("new", 1, 1)).ConfigureAwait(false);
        _under.Throw = _failures;
    }

    private static async Task LookAsync(Book book, string album)
    {
        var photos = await book.Streams.ReadAsync(StreamId.For("album", album)).CountAsync().ConfigureAwait(false);
        Expect(photos == 1, $"'{album}' has changed");
    }

    /// <summary>What was read from the under-store since the last call.</summary>
    private List<(string Name, long Offset, int Bytes)> Take()
    {
        var reads = _tiers.Reached.SelectMany(under => under.Reads).ToList();
        _tiers.Reached.ForEach(under => under.Reads.Clear());
        return reads;
    }

    private static void Expect(bool holds, string otherwise)
    {
        if (!holds)
            throw new SimulationException(otherwise);
    }
}
