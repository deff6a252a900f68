using Daybook.Core.Partition;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.Exploring;

/// <summary>Every interleaving of two batches on three partitions, with the real machines, within the bounds that <see cref="Setting"/>
/// lists. A test that names no early timeout has none.</summary>
public sealed class ExplorerTests(ITestOutputHelper output)
{
    [Fact]
    public void T9_T15_every_interleaving_without_faults_keeps_the_invariants() => ExploreBothWays(new Setting(Crashes: 0, Timeouts: 0));

    [Fact, Soak]
    public void T1_T9_T14_T15_every_interleaving_with_one_crash_keeps_the_invariants() =>
        ExploreBothWays(new Setting(Crashes: 1, Timeouts: 0));

    [Fact, Soak]
    public void T1_T9_T14_T15_every_interleaving_with_two_crashes_keeps_the_invariants() => Explore(new Setting(Crashes: 2, Timeouts: 0));

    [Fact, Soak]
    public void T5_every_interleaving_with_one_early_timeout_keeps_the_invariants() => Explore(new Setting(Crashes: 0, Timeouts: 1));

    [Fact]
    public void T2_seeded_vote_before_its_record_is_durable_is_found() =>
        AssertFound(new Setting(Crashes: 1, Timeouts: 0) { ClaimsOrder = true }, "a command is committed in part");

    /// <summary>The participants take the commit of a batch's first transaction for that of its last, which is right unless a crash cuts
    /// the batch.</summary>
    [Fact]
    public void T14_seeded_commit_of_a_whole_batch_is_found()
    {
        var (first, last) = (new TransactionId(default, new Epoch(2), 2), new TransactionId(default, new Epoch(2), 4));
        var setting = new Setting(Crashes: 1, Timeouts: 0)
        {
            Sabotage = message =>
            {
                if (message is DecisionMessage { Commit: true } commit && commit.Transaction == first)
                    commit.Add(last);
            },
        };

        Explorer.Run(setting with { Crashes = 0 });
        AssertFound(setting, "a command is committed in part");
    }

    /// <summary>Checks the <see cref="Reduction"/> against the search without it.</summary>
    private void ExploreBothWays(Setting setting)
    {
        var (reduced, full) = (Explore(setting), Explore(setting with { IsReduced = false }));

        Assert.InRange(reduced.States, 1, full.States - 1);
        Assert.Equal(full, reduced with { States = full.States });
    }

    private Exploration Explore(Setting setting)
    {
        var exploration = Explorer.Run(setting);

        output.WriteLine($"Crashes: {setting.Crashes}, early timeouts: {setting.Timeouts}, reduced: {setting.IsReduced}. {exploration}");
        Assert.True(exploration.WithBatch > 0, "No run formed a batch.");
        Assert.Equal(setting.Crashes > 0, exploration.WithCutBatch > 0);
        return exploration;
    }

    private void AssertFound(Setting setting, string violation)
    {
        var found = Assert.Throws<ViolationException>(() => Explorer.Run(setting));

        output.WriteLine(found.Message);
        Assert.StartsWith(violation, found.Message, StringComparison.Ordinal);
    }
}
