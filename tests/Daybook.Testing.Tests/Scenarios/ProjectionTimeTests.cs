using Daybook.Projections;
using Daybook.Testing.Scenarios;

namespace Daybook.Testing.Tests.Scenarios;

public sealed class ProjectionTimeTests
{
    private static readonly DateTimeOffset s_start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static ProjectionScenario<Seen> New => ProjectionScenario.For(new Times());

    [Theory]
    [InlineData(1999)]
    [InlineData(2100)]
    public async Task Events_have_exactly_the_times_that_were_set(int year)
    {
        var first = new DateTimeOffset(year, 3, 31, 23, 59, 59, TimeSpan.FromHours(2));

        await New.At(first).Given("purse/alice", new Deposited(1), new Deposited(2)).Given("purse/alice", new Deposited(3))
            .After(TimeSpan.FromDays(400)).Given("purse/bob", new Deposited(4)).Given("purse/alice", new Deposited(5))
            .Then("purse/alice", At(first, first, first, first.AddDays(400))).And("purse/bob", At(first.AddDays(400)));
    }

    [Fact]
    public async Task Clock_begins_where_that_of_other_scenarios_does() => await New
        .Given("purse/alice", new Deposited(1)).After(TimeSpan.FromHours(1)).Given("purse/alice", new Deposited(2))
        .Then("purse/alice", At(s_start, s_start.AddHours(1)));

    [Fact]
    public async Task Scenario_that_sets_no_time_does_not_use_that_clock() => await Assert.ThrowsAsync<ScenarioException>(
        async () => await New.Given("purse/alice", new Deposited(1)).Then("purse/alice", At(s_start)));

    [Fact]
    public void Clock_cannot_go_back()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => New.Given("purse/alice", new Deposited(1)).At(s_start.AddDays(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => New.After(TimeSpan.FromDays(-1)));
    }

    private static Seen At(params DateTimeOffset[] times) => new([.. times.Select(time => time.ToUniversalTime())]);

    public sealed record Seen(DateTimeOffset[] Times);

    [Projection("times")]
    private sealed class Times : IDocumentProjection<Seen>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Seen Apply(string key, Seen? document, ProjectedEvent projected) =>
            new([.. document?.Times ?? [], projected.Recorded.Metadata.Time]);
    }
}
