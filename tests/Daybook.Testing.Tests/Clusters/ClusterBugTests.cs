using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A check that finds nothing proves nothing: each of these bugs is found, and the same seed passes without it.</summary>
[Slow]
public sealed class ClusterBugTests(ITestOutputHelper output)
{
    private const int Seeds = 2000;
    private const string ByClients = "history: ";
    private const string ByTheJournals = "invariant: ";
    private const string ByTheLimit = "did not end within";

    [Theory]
    [InlineData(nameof(ClusterBug.SkippedFlush), true, ByClients)]
    [InlineData(nameof(ClusterBug.SkippedFlush), false, ByClients)]
    [InlineData(nameof(ClusterBug.RenamedRetry), null, ByClients)]
    [InlineData(nameof(ClusterBug.ForgottenVote), null, ByClients)]
    [InlineData(nameof(ClusterBug.ForgottenDecision), null, ByClients)]
    [InlineData(nameof(ClusterBug.EarlyCommit), null, ByClients)]
    [InlineData(nameof(ClusterBug.EarlyUnlock), null, ByClients)]
    [InlineData(nameof(ClusterBug.StaleGrant), null, ByClients)]
    [InlineData(nameof(ClusterBug.CutRecoveryPoint), null, ByClients)]
    [InlineData(nameof(ClusterBug.CutRecoveryPoint), null, ByTheJournals)]
    [InlineData(nameof(ClusterBug.MissedLookup), null, ByClients)]
    [InlineData(nameof(ClusterBug.MissedLookup), null, ByTheJournals)]
    [InlineData(nameof(ClusterBug.StaleHead), null, ByClients)]
    [InlineData(nameof(ClusterBug.StaleHead), null, ByTheJournals)]
    public void T13_seeded_bug_is_found_in_a_cluster(string name, bool? isOrdered, string how) =>
        Find(name, how, isOrdered, SimulatedClusterTests.Register, SimulatedClusterTests.Short);

    [Theory, Soak]
    [InlineData(nameof(ClusterBug.DroppedFence), null, ByClients)]
    [InlineData(nameof(ClusterBug.FalseOrder), false, ByClients)]
    [InlineData(nameof(ClusterBug.NoResend), null, ByTheLimit)]
    public void T13_seeded_bug_that_needs_a_long_search_is_found_in_a_cluster(string name, bool? isOrdered, string how) =>
        T13_seeded_bug_is_found_in_a_cluster(name, isOrdered, how);

    [Theory, Soak]
    [InlineData(nameof(ClusterBug.ForgottenVote))]
    [InlineData(nameof(ClusterBug.ForgottenDecision))]
    [InlineData(nameof(ClusterBug.EarlyCommit))]
    [InlineData(nameof(ClusterBug.StaleGrant))]
    public void T13_seeded_bug_is_found_in_a_book_spread_over_silos(string name) =>
        Find(name, ByClients, null, SimulatedClusterTests.Register, SimulatedClusterTests.Short, isSpread: true);

    /// <summary>Only an owner that continues after its successor has begun needs the fence. One that is told of its lost lease stops
    /// before an append can end, so the faults include an expiry that the process does not notice.</summary>
    [Fact]
    public void T13_dropped_fence_is_found_in_a_book_spread_over_silos() =>
        T13_seeded_bug_is_found_in_a_book_spread_over_silos(nameof(ClusterBug.DroppedFence));

    [Theory]
    [InlineData(nameof(ClusterBug.TrustedDeadLease))]
    [InlineData(nameof(ClusterBug.TrustedDirectory))]
    public void F4_O2_seeded_bug_is_found_by_reads_of_a_book_spread_over_silos(string name) =>
        Find(name, ByClients, null, book => book.AddHandlers(typeof(RegisterHandlers)), Registers.RunAsync, isSpread: true);

    [Theory]
    [InlineData(nameof(ClusterBug.StaleGrant))]
    [InlineData(nameof(ClusterBug.EarlyUnlock))]
    public void T13_seeded_bug_is_found_with_dependent_keys_and_mutable_states(string name) =>
        Find(name, ByClients, null, Trails.Register, Trails.RunAsync);

    [Fact]
    public void Seeded_bug_of_the_resend_protocol_is_found_on_a_lossy_network() => Find(
        nameof(ClusterBug.NoInquiry), "route: ", null, RouteTests.Register, RouteTests.WriteOnceAsync, isSpread: true,
        faultEvery: TimeSpan.FromDays(1));

    [Fact]
    public void Response_that_was_kept_for_an_earlier_process_is_found_by_clients() =>
        Find(nameof(ClusterBug.ReusedAddress), ByClients, null, RouteTests.Register, Registers.RunAsync, isSpread: true);

    [Fact, Soak]
    public void J1_L19_seeded_bug_is_found_by_a_subscriber() =>
        Find(nameof(ClusterBug.DroppedFence), "subscription: ", null, SimulatedClusterTests.Register, Subscriber.RunAsync);

    [Fact]
    public void J1_seeded_bug_is_found_by_subscribers_that_share_a_name() =>
        Find(nameof(ClusterBug.HastyProgress), "subscription: ", null, SimulatedClusterTests.Register, SharingSubscribers.RunAsync);

    [Theory]
    [InlineData(nameof(ClusterBug.LostCopy), "tags: room ")]
    [InlineData(nameof(ClusterBug.ForgottenVote), "tags: ")]
    public void T1_T13_seeded_bug_is_found_by_tags(string name, string how) =>
        Find(name, how, null, book => book.AddHandlers(typeof(RoomHandlers)), Rooms.RunAsync);

    [Fact]
    public void J5_seeded_bug_is_found_by_the_results_of_decisions() =>
        Find(nameof(ClusterBug.RenamedRetry), "result: ", null, Alarms.Register, Alarms.NumberAsync);

    [Fact]
    public void J5_seeded_bug_is_found_by_timers() =>
        Find(nameof(ClusterBug.HastyReadModel), "was disarmed", null, Alarms.Register, Alarms.RingAsync, limit: TimeSpan.FromHours(1));

    /// <summary>Only reads without a command rest on the lease alone.</summary>
    [Theory, Soak]
    [InlineData(nameof(ClusterBug.TrustedDeadLease))]
    [InlineData(nameof(ClusterBug.SkippedFlush))]
    public void F4_J4_seeded_bug_is_found_by_reads(string name) =>
        Find(name, ByClients, null, book => book.AddHandlers(typeof(RegisterHandlers)), Registers.RunAsync);

    [Fact]
    public void K8_seeded_bug_is_found_while_events_expire() =>
        Find(nameof(ClusterBug.DeletedRewrite), "", null, book => ExpiringEventsTests.Register(book), SimulatedClusterTests.Short);

    [Theory]
    [InlineData(nameof(ClusterBug.PartialBatch), "is committed in part")]
    [InlineData(nameof(ClusterBug.BatchedRetry), "is committed twice")]
    [InlineData(nameof(ClusterBug.KeptRejection), "a rejection saw a state that was not committed")]
    public void T9_T14_T15_seeded_bug_of_batches_is_found_on_hot_accounts(string name, string how) =>
        Find(name, how, null, HotAccounts.Register, HotAccounts.RunAsync, isSpread: true, HotAccounts.Limit, Timeout.InfiniteTimeSpan);

    [Fact]
    public void Seeded_bug_is_found_by_a_reader_by_transaction() => Find(
        nameof(ClusterBug.EarlyBranch), "transactions: the total changed", null, HotAccounts.Register, TransactionFollower.RunAsync,
        isSpread: true, HotAccounts.Limit, Timeout.InfiniteTimeSpan);

    /// <summary>These show only if a crash hits a batch in flight, which takes many seeds.</summary>
    [Theory, Soak]
    [InlineData(nameof(ClusterBug.EarlyReply), "was accepted, and is not committed")]
    [InlineData(nameof(ClusterBug.TentativeRead), "a read saw a state that was not committed")]
    public void T9_T14_rare_seeded_bug_of_batches_is_found_on_hot_accounts(string name, string how) =>
        T9_T14_T15_seeded_bug_of_batches_is_found_on_hot_accounts(name, how);

    private void Find(string bug, string how, bool? isOrdered, Action<DaybookBuilder> register, Func<SimulatedCluster, Task> test,
        bool isSpread = false, TimeSpan? limit = null, TimeSpan? faultEvery = null)
    {
        var settings = new ClusterSettings { FaultEvery = faultEvery ?? TimeSpan.FromSeconds(1), IsOrdered = isOrdered,
            Limit = limit ?? TimeSpan.FromMinutes(2), IsSpread = isSpread };
        var (seeded, sound, broken) = (Enum.Parse<ClusterBug>(bug), new DaybookBuilder(), new DaybookBuilder());
        register(sound);
        register(broken);
        Sabotage.Install(seeded, broken);
        for (var seed = 0; seed < Seeds; seed++)
        {
            var sabotage = new Sabotage(seeded);
            var sabotaged = settings with
            {
                Bug = seeded, Tamper = sabotage.Record, TamperWithFrame = sabotage.Frame, SkipsFlush = sabotage.SkipsFlush,
            };
            if (Failure(seed, broken, sabotaged) is not { } found || !found.Contains(how, StringComparison.Ordinal))
                continue;
            output.WriteLine($"{bug}: {found}");
            Assert.Null(Failure(seed, sound, settings));
            return;
        }
        Assert.Fail($"{Seeds} seeds with {bug} looked right.");

        string? Failure(int seed, DaybookBuilder book, ClusterSettings settings) =>
            Record.Exception(() => SimulatedCluster.Run(seed, book, test, settings)) is SimulationException e ? e.Message : null;
    }
}
