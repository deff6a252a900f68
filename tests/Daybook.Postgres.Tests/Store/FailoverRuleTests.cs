using Daybook.Postgres.Store;

namespace Daybook.Postgres.Tests.Store;

public sealed class FailoverRuleTests
{
    private static readonly ServerFacts s_same = new() { Lineage = new(7, 1), Recorded = new(7, 1), Written = 900 };
    private static readonly ServerFacts s_promoted = s_same with { Lineage = new(7, 2), Replayed = 500 };
    private static readonly ServerFacts s_adopted = s_promoted with { Recorded = new(7, 2), PreviousTimeline = 1, ForkedAt = 500 };

    [Theory]
    [InlineData(false, false, 0, nameof(Verdict.MayHaveLost))]
    [InlineData(false, false, 499, nameof(Verdict.MayHaveLost))] // another process may have written later
    [InlineData(false, false, 500, nameof(Verdict.Lost))]
    [InlineData(true, false, 0, nameof(Verdict.Unconfirmed))]
    [InlineData(true, false, 499, nameof(Verdict.FailedOver))]
    [InlineData(true, false, 500, nameof(Verdict.Lost))]
    [InlineData(false, true, 0, nameof(Verdict.FailedOver))]
    [InlineData(true, true, 500, nameof(Verdict.Lost))]
    public void Promotion(bool wasSynchronous, bool isDeclared, long lastWrite, string expected)
    {
        var server = s_promoted with { WasSynchronous = wasSynchronous };
        Assert.Equal(expected, FailoverRules.Judge(server, lastWrite == 0 ? null : On(1, lastWrite), isDeclared).ToString());
    }

    [Fact]
    public void Missing_write_is_found_after_another_process_has_continued()
    {
        Assert.Equal(Verdict.Same, FailoverRules.Judge(s_adopted, On(1, 499), false));
        Assert.Equal(Verdict.Lost, FailoverRules.Judge(s_adopted, On(1, 700), false));
    }

    [Fact]
    public void Write_from_two_timelines_ago_confirms_nothing() => Assert.Equal(
        Verdict.Unconfirmed, FailoverRules.Judge(s_adopted with { Lineage = new(7, 3), WasSynchronous = true }, On(1, 499), false));

    [Fact]
    public void Restart_is_a_loss_only_if_the_WAL_is_shorter()
    {
        Assert.Equal(Verdict.Same, FailoverRules.Judge(s_same, On(1, 899), false));
        Assert.Equal(Verdict.Lost, FailoverRules.Judge(s_same, On(1, 900), false));
    }

    [Fact]
    public void Former_primary_is_rejected() => Assert.Equal(Verdict.FormerPrimary, FailoverRules.Judge(s_same, On(2, 600), true));

    [Fact]
    public void Another_cluster_needs_an_operator_even_if_failover_is_synchronous() =>
        Assert.Equal(Verdict.MayHaveLost, FailoverRules.Judge(s_same with { Lineage = new(8, 1) }, On(1, 100), true));

    [Fact]
    public void Recorded_loss_stops_every_process() =>
        Assert.Equal(Verdict.Lost, FailoverRules.Judge(s_same with { IsLost = true }, null, true));

    private static Witness On(long timeline, long position) => new(default, new Lineage(7, timeline), position);
}
