using Daybook.Core.Partition;
using Xunit.Abstractions;

namespace Daybook.Core.Tests.Exploring;

/// <summary>Every interleaving of two batches on three partitions, with the real machines.</summary>
public sealed class ExplorerTests(ITestOutputHelper output)
{
    [Fact]
    public void T1_T9_T14_T15_every_interleaving_with_a_crash_keeps_the_invariants() => Explore(new Setting(Crashes: 1, Timeouts: 0));

    [Theory, Soak]
    [InlineData(1, 0, false)]
    [InlineData(2, 0, true)]
    [InlineData(1, 1, true)]
    public void T1_T9_T14_T15_every_interleaving_within_wider_bounds_keeps_the_invariants(int crashes, int timeouts, bool isReduced) =>
        Explore(new Setting(crashes, timeouts) { IsReduced = isReduced });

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

    private void Explore(Setting setting)
    {
        var exploration = Explorer.Run(setting);

        output.WriteLine($"Up to {setting.Crashes} crashes and {setting.Timeouts} timeouts: {exploration}");
        Assert.InRange(exploration.WithCutBatch, 1, exploration.WithBatch - 1);
    }

    private void AssertFound(Setting setting, string violation)
    {
        var found = Assert.Throws<ViolationException>(() => Explorer.Run(setting));

        output.WriteLine(found.Message);
        Assert.StartsWith(violation, found.Message, StringComparison.Ordinal);
    }
}
