using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

[Slow]
public sealed class SimulatedOrderTests
{
    /// <summary>Standbys get an ordered store. On another one they assume that an append takes under a second.</summary>
    [Theory]
    [InlineData("standbys", true), InlineData("replicas", false), InlineData("replicas", true)]
    [InlineData("silos", false), InlineData("silos", true)]
    public void Every_consumer_sees_one_order_through_faults(string nodes, bool clocksStop)
    {
        var failure = Failures(Tier.Size(6, 200), new()
        {
            IsSpread = nodes == "silos", Forwards = nodes == "replicas", IsOrdered = nodes == "standbys" ? true : null,
            Clock = clocksStop ? new StoppedClock() : null,
        }).FirstOrDefault();

        Assert.True(failure is null, failure);
    }

    /// <summary>The processes are replicas. A standby on an unordered store only assumes its bounds, and may see an event late.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public void Order_holds_when_the_book_changes_between_one_owner_and_several(bool beginsSpread)
    {
        var book = OrderCheck.NewBook();
        for (var seed = 0; seed < Tier.Size(4, 100); seed++)
        {
            SimulatedCluster.Run(seed, book, on => new OrderCheck(on, isSpread: true) { Disturbance = on.SwitchOwnership }.RunAsync(),
                new() { IsSpread = beginsSpread, Forwards = true });
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Order_holds_when_clocks_jump(bool isSpread)
    {
        var book = OrderCheck.NewBook();
        for (var seed = 0; seed < Tier.Size(3, 100); seed++)
        {
            var clock = new StoppedClock();
            SimulatedCluster.Run(seed, book,
                on => new OrderCheck(on, isSpread) { Disturbance = () => clock.Hours = on.Random.Next(-9, 10) }.RunAsync(),
                new() { IsSpread = isSpread, Forwards = !isSpread, Clock = clock });
        }
    }

    [Fact]
    public void Check_finds_frames_without_a_clock() => ExpectWrongOrder(new()
    {
        IsSpread = true, TamperWithFrame = frame => (LetterFrame.Read(frame) with { Clock = default }).ToBytes(),
    });

    /// <summary>With some seeds, such as 6, this bug instead makes a standby's reader ask for the same bound without end.</summary>
    [Fact]
    public void Check_finds_a_successor_that_starts_below_the_ceiling() => ExpectWrongOrder(firstSeed: 24, settings: new()
    {
        IsOrdered = false, FaultEvery = TimeSpan.FromSeconds(1), Limit = TimeSpan.FromMinutes(1),
        Tamper = (key, value) => Enumerable.Range(0, 4).Any(partition => key == BookKeys.Manifest(new PartitionId(partition)))
            ? (JournalManifest.Parse(key, value.Span) with { Ceiling = new(1, 0) }).ToBytes()
            : value,
    });

    [Fact]
    public void Read_model_on_three_silos_lags_little_behind_one_busy_partition()
    {
        var settings = new ClusterSettings
        {
            IsSpread = true, HasLinks = true, KeepsOptions = true, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan,
        };
        var lags = new List<TimeSpan>();

        SimulatedCluster.Run(1, new DaybookBuilder().AddHandlers(typeof(Bells)).AddProjection<ChainProjection, Chain>(), async cluster =>
        {
            while (cluster.Books.Count(each => each.Partitions.Count(partition => partition.IsOwned) is 2 or 3) < 3)
                await Task.Delay(TimeSpan.FromSeconds(5), cluster.Time).ConfigureAwait(false);
            var model = (await cluster.RestAsync().ConfigureAwait(false)).ReadModel<Chain>();
            for (var count = 1; count <= 200; count++)
            {
                await cluster.SendAsync(new Ring(1, count)).ConfigureAwait(false);
                var accepted = cluster.Time.GetTimestamp();
                while ((await model.GetAsync(Chain.Key).ConfigureAwait(false))?.Count != count)
                    await Task.Delay(TimeSpan.FromMilliseconds(1), cluster.Time).ConfigureAwait(false);
                lags.Add(cluster.Time.GetElapsedTime(accepted));
            }
        }, settings);

        Assert.InRange(lags.Skip(1).Max(), TimeSpan.Zero, TimeSpan.FromMilliseconds(300));
    }

    private static void ExpectWrongOrder(ClusterSettings settings, int firstSeed = 0) =>
        Assert.Contains(Failures(400, settings, firstSeed), failure => failure.Contains("order: ", StringComparison.Ordinal));

    private static IEnumerable<string> Failures(int seeds, ClusterSettings settings, int firstSeed = 0)
    {
        var book = OrderCheck.NewBook();
        return Enumerable.Range(firstSeed, seeds)
            .Select(seed => SimulatedCluster.TryRun(seed, book, on => new OrderCheck(on, settings.IsSpread).RunAsync(), settings, out _))
            .OfType<ClusterFailure>().Select(failure => failure.ToException().Message);
    }

    private sealed class StoppedClock : TimeProvider
    {
        public int Hours { get; set; }

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddYears(50).AddHours(Hours);
    }
}
