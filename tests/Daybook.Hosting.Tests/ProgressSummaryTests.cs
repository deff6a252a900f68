using Daybook.Embedded;

namespace Daybook.Hosting.Tests;

public sealed class ProgressSummaryTests
{
    [Fact]
    public async Task One_stuck_part_is_described_in_the_singular()
    {
        using var folder = new TemporaryFolder();
        await using var host = await TestHost.StartAsync(book => book.UseEmbedded(folder.Path).Configure(o => o.LowDiskBytes = 1L << 60));
        await host.ReadyAsync();
        Assert.Equal("1 part of the book is not making progress.", (await host.HealthAsync("progress")).Description);
    }
}
