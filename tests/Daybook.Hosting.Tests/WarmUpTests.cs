using Daybook.Embedded;

namespace Daybook.Hosting.Tests;

/// <summary>The warm-up of a standby works; a failure would be reported as the book's own.</summary>
public sealed class WarmUpTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Warm_up_takes_a_book_in_memory_over_and_ends(bool isSilo) =>
        await WarmUp.RunAsync(null, isSilo, CancellationToken.None);

    [Fact]
    public async Task Warm_up_of_a_folder_takes_another_folder_over_and_deletes_it()
    {
        var kept = "";
        var book = new DaybookBuilder().UseEmbedded("never-made");
        await WarmUp.RunAsync((small, folder) => book.Setup.WarmUpStore!(small, kept = folder), isSilo: false,
            CancellationToken.None);
        Assert.NotEmpty(kept);
        Assert.False(Directory.Exists(kept));
        Assert.False(Directory.Exists("never-made"));
    }

    [Fact]
    public async Task Warm_up_ends_when_the_host_stops() =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => WarmUp.RunAsync(null, isSilo: false, new CancellationToken(canceled: true)));
}
