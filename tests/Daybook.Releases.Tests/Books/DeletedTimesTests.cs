using Daybook.Releases.Tests.Support;
using Daybook.Releases.Truncation;

namespace Daybook.Releases.Tests.Books;

/// <summary>Reads as of a time in books whose release did not keep the times of truncated events.</summary>
public sealed class DeletedTimesTests
{
    [Theory]
    [InlineData("0.1.0-preview", 1), InlineData("0.1.0", 1), InlineData("0.2.0", 1)]
    [InlineData("0.1.0-preview", 3), InlineData("0.2.0", 3)]
    public async Task Unknown_times_fail_until_the_deletion_and_work_after_it(string release, int partitions)
    {
        using var fixture = new Fixture(release, "truncated");
        var folder = fixture.Sample.BookFolder;
        if (partitions > 1)
        {
            Directory.Move(folder, fixture["old"]);
            await InProcessTool.RunAsync(["repartition", "--book", fixture["old"], "--to", folder, "--partitions", $"{partitions}"]);
        }
        await using var book = await fixture.Sample.OpenAsync(with: builder => builder.Configure(o => o.Partitions = partitions));
        var firstKept = await book.Streams.ReadAsync(StreamId.For("tally", Filler.Key)).Select(e => e.Metadata.Time).FirstAsync();
        var opened = DateTimeOffset.UtcNow;
        await fixture.Sample.Next.SendAsync(book);

        foreach (var early in (DateTimeOffset[])[firstKept.AddDays(-1), firstKept.AddTicks(-1)])
        {
            var idle = await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadAsOfAsync<Team>("k1", early));
            var active = await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadAsOfAsync<Team>("k0", early));
            Assert.Equal((ErrorCode.Truncated, ErrorCode.Truncated), (idle.Code, active.Code));
        }
        Assert.Equal(7, (await book.ReadAsOfAsync<Team>("k1", opened)).Version.Value);
        Assert.Equal(7, (await book.ReadAsOfAsync<Team>("k0", opened)).Version.Value);
        Assert.Equal(8, (await book.ReadAsOfAsync<Team>("k0", DateTimeOffset.UtcNow)).Version.Value);
    }
}
