using System.Diagnostics.Metrics;
using System.Globalization;
using Daybook.Core.Partition;
using Daybook.Memory;
using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Lives;

/// <summary>An application with every feature lives through random operations, and its book is compared with a model after each.</summary>
[Slow]
public sealed class LifeTests(ITestOutputHelper output)
{
    private const int MostFailures = 40, MostReports = 8, EnoughLives = 200;

    private static readonly int? s_seed = NumberIn("DAYBOOK_LIFE_SEED");
    private static readonly Operation[] s_leftOut =
    [
        .. (Environment.GetEnvironmentVariable("DAYBOOK_LIFE_WITHOUT") ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(name => Enum.Parse<Operation>(name, ignoreCase: true)),
    ];

    private static readonly Operation[] s_regrouping =
    [
        Operation.FinalizeUpgrade, Operation.Deploy, Operation.Work, Operation.Work, Operation.Work, Operation.Forget, Operation.Work,
        Operation.Repartition, Operation.Retry, Operation.Wait, Operation.Repartition, Operation.ReplayDeadLetters, Operation.Retry,
    ];

    private static readonly Operation[] s_redacting =
    [
        Operation.FinalizeUpgrade, Operation.Work, Operation.Work, Operation.Work, Operation.Offload, Operation.Redact, Operation.Work,
        Operation.Truncate, Operation.Work, Operation.Redact, Operation.Redact, Operation.RestoreAtTime, Operation.Retry,
        Operation.LoseSink, Operation.Redact, Operation.Repartition,
    ];

    private static readonly Operation[] s_offboarding =
    [
        Operation.Deploy, Operation.DeleteTenant, Operation.FinalizeUpgrade, Operation.Offload, Operation.DeleteTenant, Operation.Work,
        Operation.Truncate, Operation.DeleteTenant, Operation.RestoreAtTime, Operation.Repartition, Operation.DeleteTenant, Operation.Retry,
    ];

    private static readonly Operation[] s_deleting =
    [
        Operation.Deploy, Operation.DeleteAggregates, Operation.FinalizeUpgrade, Operation.Offload, Operation.DeleteAggregates,
        Operation.Work, Operation.Truncate, Operation.DeleteAggregates, Operation.Expire, Operation.RestoreAtTime, Operation.Repartition,
        Operation.DeleteAggregates, Operation.LoseSink, Operation.Wait, Operation.Truncate, Operation.Repartition, Operation.Retry,
    ];

    private static readonly Operation[] s_forgetting =
    [
        Operation.Work, Operation.Work, Operation.Import, Operation.Wait, Operation.Work, Operation.Truncate, Operation.Repartition,
        Operation.Work, Operation.FinalizeUpgrade, Operation.Crash, Operation.Truncate, Operation.Work, Operation.Repartition,
        Operation.Expire, Operation.Restore,
    ];

    private static readonly Operation[] s_accepting =
        [Operation.Work, Operation.Work, Operation.Work, Operation.Truncate, Operation.LoseSink, Operation.AcceptGaps];

    private static readonly Operation[] s_queueing = [Operation.FinalizeUpgrade, Operation.Work, Operation.Crash, Operation.Takeover];

    [Fact]
    public void Short_lives_match_the_model() => Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(7, soak: 1_850), Step.OfShortLife);

    [Fact]
    public void T14_T15_busy_lives_match_the_model()
    {
        var campaign = Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(2, soak: 300), StepsOf);
        output.WriteLine($"{campaign.Batched} commands were seen to share a batch.");
        Assert.True(campaign.Batched > 0 || s_seed is not null, "No batch has formed.");
        output.WriteLine($"{campaign.Audits} reads at one moment had the right total.");
        Assert.True(campaign.Audits > 0 || s_seed is not null, "No read at one moment was answered.");

        // Fewer than one random life in a hundred accepts a gap.
        static Step[] StepsOf(int seed) =>
            Step.Busy([.. Step.OfScript(seed, seed % 50 == 49 ? s_accepting : []), .. Step.OfShortLife(seed)]);
    }

    /// <summary>Random lives seldom change the rule of a book that has dead letters, parked events and erased subjects.</summary>
    [Fact]
    public void Lives_that_change_their_placement_match_the_model() => Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(2, soak: 150), seed =>
        [.. Step.OfScript(seed, s_regrouping), .. Step.OfShortLife(seed).Take(6)], expectsAllOperations: false);

    /// <summary>Random lives seldom copy a book whose streams have lost all their events.</summary>
    [Fact]
    public void Lives_that_repartition_a_truncated_book_match_the_model() => Explore(
        NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(2, soak: 150), seed => Step.OfScript(seed, s_forgetting), expectsAllOperations: false);

    /// <summary>Random lives seldom redact what was truncated, offloaded or copied.</summary>
    [Fact]
    public void Lives_with_redactions_match_the_model_and_keep_no_removed_value()
    {
        var campaign = Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(2, soak: 200), seed => Step.OfScript(seed, s_redacting), false);
        Assert.Contains(Operation.Redact, campaign.Effective.Keys);
    }

    [Fact]
    public void Search_finds_a_redacted_value_in_a_ledger_that_the_store_did_not_delete()
    {
        var application = new Application
        {
            NewSite = (scheduler, layout) => new Site(scheduler, layout, ordersAcrossLedgers: false)
            {
                Ledgers = new HoardingLedgers(new MemoryLedgerStore { Scheduler = scheduler }),
            },
        };

        var failure = Assert.Throws<DifferenceException>(() =>
            new Life(seed: 2, application, trace: null).Run(Step.OfScript(seed: 2, [Operation.Work, Operation.Work, Operation.Redact])));

        Assert.Equal(Redactions.Leak, failure.Subject);
        Assert.Contains("Journal ledger", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Random lives seldom delete a tenant whose records are of an older level, truncated, offloaded or copied.</summary>
    [Fact]
    public void Lives_that_delete_tenants_match_the_model_and_keep_nothing_of_them()
    {
        var campaign = Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(2, soak: 100), seed => Step.OfScript(seed, s_offboarding), false);
        Assert.Contains(Operation.DeleteTenant, campaign.Effective.Keys);
    }

    [Fact]
    public void Search_finds_a_deleted_tenant_in_a_partition_that_was_skipped()
    {
        var fault = SeededFault.All["a deletion skips a partition"];
        var campaign = new Campaign(fault);

        var failure = fault.Lives.Select(life => campaign.Run(life.Seed, life.Steps)).First(found => found is not null)!;

        Assert.Matches(@"deleted tenant guest0 is still in: .*Journal ledger", failure.Cause.Message);
    }

    /// <summary>Random lives seldom delete aggregates whose records are of an older level, truncated, offloaded or copied.</summary>
    [Fact]
    public void Lives_that_delete_aggregates_match_the_model_and_keep_none_of_their_events()
    {
        var campaign = Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(2, soak: 100), seed => Step.OfScript(seed, s_deleting), false);
        Assert.Contains(Operation.DeleteAggregates, campaign.Effective.Keys);
    }

    [Fact]
    public void Search_finds_a_deleted_aggregate_in_a_partition_that_was_skipped()
    {
        var fault = SeededFault.All["the deletion of an aggregate skips a partition"];
        var campaign = new Campaign(fault);

        var failure = fault.Lives.Select(life => campaign.Run(life.Seed, life.Steps)).First(found => found is not null)!;

        Assert.Matches(@"deleted aggregate gone0 is still in: .*Journal ledger", failure.Cause.Message);
        Assert.Null(new Campaign().Run(failure.Seed, failure.Steps));
    }

    /// <summary>Most random lives are below the level that pauses need.</summary>
    [Fact]
    public void Lives_that_pause_and_rewind_match_the_model()
    {
        var campaign = Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(1, soak: 300), StepsOf, false, new() { MayBillInOrder = true });

        output.WriteLine($"Took effect: {string.Join(", ", campaign.Effective.OrderBy(each => each.Key))}");
        Assert.True(campaign.Effective.ContainsKey(Operation.Rewind) || s_seed is not null, "No rewind has repeated an event.");

        static Step[] StepsOf(int seed) => seed % 7 == 6 ? Step.Busy(Step.WithPauses(seed)) : Step.WithPauses(seed);
    }

    [Fact]
    public void Lives_with_an_outbox_match_the_model()
    {
        var campaign = Explore(NumberIn("DAYBOOK_SEEDS") ?? Tier.Size(1, soak: 200),
            seed => [.. Step.OfScript(seed, s_queueing), .. Step.OfShortLife(seed).Take(12)], false, new() { HasOutbox = true });
        Assert.NotEqual(0, campaign.Queued);
    }

    [Fact, Soak]
    public void Life_finds_a_command_that_is_queued_again_under_another_id()
    {
        var (life, rows) = (new Life(seed: 2, new Application(), trace: null), 0);
        life.Deployment.Outbox = new();
        var queued = new HashSet<CommandId>();
        life.Clients.QueuedId = sent => queued.Add(sent.Id) ? sent.Id : CommandId.From("row", $"{++rows}");
        var steps = Step.OfScript(seed: 2, [.. Enumerable.Repeat(Operation.Work, 5), .. Enumerable.Repeat(Operation.Retry, 15)]);

        Assert.Equal("score", Assert.Throws<DifferenceException>(() => life.Run(steps)).Subject);
    }

    [Fact]
    public void Life_keeps_only_a_few_of_its_heads_in_memory()
    {
        var (life, heads, streams) = (new Life(seed: 2, new Application(), trace: null), 0, 0);

        life.Run(Step.OfScript(seed: 2, [.. Enumerable.Repeat(Operation.Work, 12)]), afterwards: async () =>
        {
            foreach (var owner in life.Deployment.Book.Partitions.Select(status => life.Deployment.Book.OwnerOf(status.Partition)))
            {
                var request = new InspectRequest<int>(partition => partition.State.Streams.Count);
                owner.Post(request);
                heads += await request.Task;
                streams += (await life.Deployment.Book.Client.Partitions.ListStreamsAsync(owner.Id, "", default, default)).Streams.Count;
            }
        });

        output.WriteLine($"{heads} heads of {streams} streams are in memory.");
        Assert.InRange(heads, 1, streams / 2);
    }

    [Fact, Soak]
    public void Life_of_ten_years_matches_the_model() => Explore(seeds: 1, Step.OfTenYears);

    [Fact, Soak]
    public void Seed_repeats_its_life_also_with_a_trace_and_a_listener_of_metrics()
    {
        var (first, second) = (new Campaign(), new Campaign());
        for (var seed = 0; seed < 20; seed++)
        {
            first.Run(seed, Step.OfShortLife(seed));
            using var listener = new MeterListener { InstrumentPublished = (instrument, all) => all.EnableMeasurementEvents(instrument) };
            listener.Start();
            second.Run(seed, Step.OfShortLife(seed), trace: _ => { });
            Assert.Equal(first.LastTrace, second.LastTrace);
        }
    }

    private static int? NumberIn(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <summary>A refusal is always right, so the lives would also match the model if the book refused everything.</summary>
    private void AssertEffects(Dictionary<Operation, int> effective, int lives)
    {
        output.WriteLine($"Took effect in so many of {lives} lives: {string.Join(", ", effective.OrderBy(each => each.Key))}");
        Assert.Equal(Enum.GetValues<Operation>().Except([Operation.TruncateWithoutHandlers]), effective.Keys.Order());
        Assert.All([Operation.Truncate, Operation.Expire], operation => Assert.InRange(effective[operation], lives / 20, lives));
    }

    /// <summary>Continues after a failure, and reports the shortest life of each kind of failure.</summary>
    private Campaign Explore(int seeds, Func<int, Step[]> stepsOf, bool expectsAllOperations = true, Campaign? campaign = null)
    {
        campaign ??= new Campaign();
        var failures = (s_seed is { } only ? [only] : Enumerable.Range(0, seeds))
            .Select(seed => campaign.Run(seed, StepsOf(seed), s_seed is null ? null : output.WriteLine))
            .OfType<LifeFailure>().Take(MostFailures).ToList();
        var reports = failures.GroupBy(failure => failure.Kind).Take(MostReports)
            .Select(kind => campaign.Report(kind.MinBy(failure => failure.Steps.Length)!));
        var summary = string.Join(", ", failures.Select(failure => $"{failure.Seed} ({failure.Kind})"));

        Assert.True(failures.Count == 0, string.Join("\n\n", reports.Prepend($"These seeds fail: {summary}")));
        if (expectsAllOperations && seeds >= EnoughLives && s_seed is null && s_leftOut.Length == 0)
            AssertEffects(campaign.Effective, seeds);
        return campaign;

        Step[] StepsOf(int seed) => Array.FindAll(stepsOf(seed), step => !s_leftOut.Contains(step.Operation));
    }
}
