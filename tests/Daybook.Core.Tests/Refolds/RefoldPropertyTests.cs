namespace Daybook.Core.Tests.Refolds;

/// <summary>Read models in memory equal a plain model after any mix of removals, restarts and retention.</summary>
public sealed class RefoldPropertyTests
{
    public static TheoryData<int> Seeds => Tier.Range(1, 60, [2, 3]);

    [Theory, MemberData(nameof(Seeds))]
    public async Task Read_models_equal_the_remaining_events(int seed)
    {
        var market = new MarketBook { Partitions = seed % 3 == 0 ? 1 : 3 };
        var run = new MarketRun(seed, () => market.OpenAsync(MarketRun.AddDocuments)) { Restarted = MarketBook.ExpireAsync };

        await run.RunAsync(removals: 8);
    }

    [Fact]
    public async Task Projection_that_only_claims_to_handle_removals_is_found_out()
    {
        var market = new MarketBook { Partitions = 1 };
        var run = new MarketRun(1, () => market.OpenWithAsync(builder => builder.AddProjection<RefoldTests.Pretender, StallLog>()));

        await Assert.ThrowsAsync<Xunit.Sdk.EqualException>(() => run.RunAsync(removals: 1));
    }
}
