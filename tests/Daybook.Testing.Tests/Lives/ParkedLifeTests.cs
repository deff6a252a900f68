namespace Daybook.Testing.Tests.Lives;

/// <summary>The digests park, are retried, lose commits and move to one partition. After each step they must equal a rebuild.</summary>
[Slow]
public sealed class ParkedLifeTests
{
    [Fact]
    public void Digests_always_equal_a_rebuild()
    {
        var application = new Application();
        for (var i = 0; i < Tier.Size(2, soak: 100); i++)
            Live(seed: (10 * i) + 2, application, hasBug: false);
    }

    [Fact]
    public void Audit_finds_a_digest_that_has_passed_a_parked_event()
    {
        var failure = Assert.Throws<DifferenceException>(() => Live(seed: 2, new Application(), hasBug: true));

        Assert.Equal("read model", failure.Subject);
        Assert.Contains(nameof(Digest), failure.Message, StringComparison.Ordinal);
    }

    private static void Live(int seed, Application application, bool hasBug)
    {
        var life = new Life(seed, application, trace: null);
        life.Deployment.Outside.DigestPassesPoison = hasBug;
        life.Run(
        [
            Of(Operation.Work), Parked(Operation.Work), Parked(Operation.RollBackSink), Parked(Operation.Crash), Of(Operation.RollBackSink),
            Of(Operation.Repartition) with { Partitions = 1 }, Parked(Operation.Work),
            Parked(Operation.Repartition) with { Partitions = 3 }, Of(Operation.LoseSink),
        ]);

        Step Of(Operation operation) => new(operation, ++seed);

        Step Parked(Operation operation) => Of(operation) with { IsParked = true };
    }
}
