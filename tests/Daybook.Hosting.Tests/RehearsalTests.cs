using Daybook.Embedded;

namespace Daybook.Hosting.Tests;

/// <summary>What a standby rehearses works; a failure would be reported as the book's own.</summary>
public sealed class RehearsalTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rehearsal_takes_a_book_in_memory_over_and_ends(bool isSilo) =>
        await Rehearsal.RunAsync(null, isSilo, CancellationToken.None);

    [Fact]
    public async Task Rehearsal_of_a_folder_takes_another_folder_over_and_deletes_it()
    {
        var kept = "";
        var book = new DaybookBuilder().UseEmbedded("never-made");
        await Rehearsal.RunAsync((rehearsed, folder) => book.KeepRehearsal!(rehearsed, kept = folder), isSilo: false,
            CancellationToken.None);
        Assert.NotEmpty(kept);
        Assert.False(Directory.Exists(kept));
        Assert.False(Directory.Exists("never-made"));
    }

    [Fact]
    public async Task Rehearsal_ends_when_the_host_stops() =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Rehearsal.RunAsync(null, isSilo: false, new CancellationToken(canceled: true)));
}
