using System.Diagnostics.Metrics;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Runs seeds of a whole cluster. A run that fails names its seed; put it into <see cref="Failing_seed_runs_again"/> to look at
/// it.</summary>
[Slow]
public sealed class SimulatedClusterTests
{
    /// <summary>Set DAYBOOK_SEEDS to look further.</summary>
    private static readonly int s_seeds =
        int.TryParse(Environment.GetEnvironmentVariable("DAYBOOK_SEEDS"), out var seeds) ? seeds : Tier.Size(70, soak: 1500);

    [Fact]
    public void T13_histories_of_a_failing_cluster_are_strictly_serializable() =>
        SimulatedCluster.Explore(s_seeds * 4 / 5, Register, Short, new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1) });

    [Fact]
    public void J4_F4_registers_of_a_failing_cluster_are_linearizable() => SimulatedCluster.Explore(
        s_seeds / 3, book => book.AddHandlers(typeof(RegisterHandlers)), Registers.RunAsync,
        new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1) });

    /// <summary>Each partition is active on every silo, so only leases and fences decide; clocks are up to ten minutes off.</summary>
    [Fact]
    public void O1_O3_O5_O6_T1_T12_T13_histories_of_a_book_spread_over_failing_silos_are_strictly_serializable() =>
        SimulatedCluster.Explore(s_seeds / 3, Register, Short,
            new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = true });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void T13_histories_with_dependent_keys_and_mutable_states_are_strictly_serializable(bool isSpread) => SimulatedCluster.Explore(
        s_seeds / 5, Trails.Register, Trails.RunAsync, new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread });

    /// <summary>Some transactions stay within a group, and the others cross groups.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void T13_histories_of_a_failing_cluster_with_placement_groups_are_strictly_serializable(bool isSpread) =>
        SimulatedCluster.Explore(s_seeds / 10, book => Register(book.UsePlacement(PlacementRule.ByKeyPrefix(':'))), Grouped.RunAsync,
            new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void J1_L19_subscriber_of_a_failing_cluster_sees_each_event_once_and_in_order(bool isSpread) => SimulatedCluster.Explore(
        s_seeds / 5, Register, Subscriber.RunAsync, new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread });

    [Fact]
    public void J1_subscribers_of_a_failing_cluster_that_share_a_name_miss_nothing() => SimulatedCluster.Explore(
        s_seeds / 10, Register, SharingSubscribers.RunAsync, new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1) });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void T1_T13_tagged_events_of_a_failing_cluster_belong_to_all_their_aggregates(bool isSpread) => SimulatedCluster.Explore(
        s_seeds / 5, book => book.AddHandlers(typeof(RoomHandlers)), Rooms.RunAsync,
        new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread });

    /// <summary>The process that is asked to forget somebody needs ten seconds, so faults are rarer.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nobody_in_a_failing_cluster_remembers_the_forgotten(bool isSpread) => SimulatedCluster.Explore(
        s_seeds / 10, book => book.AddHandlers(typeof(PatientHandlers)), Patients.RunAsync,
        new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(8), IsSpread = isSpread });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void J5_results_of_decisions_are_those_of_one_decision_each(bool isSpread) => SimulatedCluster.Explore(
        s_seeds / 10, Alarms.Register, Alarms.NumberAsync,
        new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread });

    [Fact]
    public void J5_timers_of_a_failing_cluster_send_their_commands_once_unless_they_were_cancelled() =>
        SimulatedCluster.Explore(s_seeds / 50, Alarms.Register, Alarms.RingAsync, new ClusterSettings { Limit = TimeSpan.FromHours(1) });

    [Fact]
    public void F3_leases_that_use_an_epoch_twice_change_nothing() => SimulatedCluster.Explore(
        s_seeds / 10, Register, Short,
        new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = true, Bug = ClusterBug.ReusedEpoch });

    [Theory]
    [InlineData(80, false)] // a process that had lost the book kept the lease of a partition while it waited for the book
    [InlineData(370, true)] // a silo that was stopped forgot that an earlier attempt of a command was in doubt
    [InlineData(506, true)] // a book was closed while one of its partitions left
    [InlineData(1124, false)] // a standby had followed a journal whose next ledger was truncated then
    public void Failing_seed_runs_again(int seed, bool isSpread) =>
        SimulatedCluster.Explore(1, Register, Short, new ClusterSettings { FaultEvery = TimeSpan.FromSeconds(1), IsSpread = isSpread },
            seed);

    [Fact]
    public void Same_seed_gives_the_same_run()
    {
        var book = new DaybookBuilder();
        Register(book);
        for (var seed = 0; seed < 5; seed++)
            Assert.Equal(SimulatedCluster.Run(seed, book, Short), SimulatedCluster.Run(seed, book, Short));
        Assert.NotEqual(SimulatedCluster.Run(1, book, Short), SimulatedCluster.Run(2, book, Short));
    }

    /// <summary>As the exporter of an application does whose tests run beside.</summary>
    [Fact, Soak]
    public void Metrics_may_be_collected_while_a_cluster_runs()
    {
        using var listener = new MeterListener { InstrumentPublished = (instrument, all) => all.EnableMeasurementEvents(instrument) };
        listener.Start();
        var isOver = false;
        var collecting = new Thread(() =>
        {
            while (!Volatile.Read(ref isOver))
                listener.RecordObservableInstruments();
        });
        collecting.Start();
        try
        {
            SimulatedCluster.Explore(5, Register, Short);
        }
        finally
        {
            Volatile.Write(ref isOver, true);
            collecting.Join();
        }
    }

    internal static void Register(DaybookBuilder book) => book.AddHandlers(typeof(ClusterHandlers)).AddProjection<TillPages, TillPage>();

    internal static Task Short(SimulatedCluster cluster) =>
        ClusterCheck.RunAsync(cluster, clients: 4, times: 10, TimeSpan.FromMilliseconds(200));
}
