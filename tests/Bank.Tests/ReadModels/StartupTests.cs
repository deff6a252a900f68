using Bank.ReadModels;
using Daybook;
using Daybook.Projections;

namespace Bank.Tests.ReadModels;

public sealed class StartupTests
{
    [Fact]
    public async Task Bank_starts_without_a_warning()
    {
        using var log = new LogLines();

        await using var book = await new DaybookBuilder().UseMemory().AddBankHandlers().AddClusterProjections()
            .AddProjection<RecentEntries, RecentEntry>().AddProjection<MovementLog, LoggedMovement>().OpenAsync(logging: log);
        await Wait.UntilAsync(() => book.Projections.Status.All(each => each.State == ProjectionState.Running), "running read models");

        Assert.DoesNotContain(log.Lines, line => line.StartsWith("Warning", StringComparison.Ordinal));
    }
}
