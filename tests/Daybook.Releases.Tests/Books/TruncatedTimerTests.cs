using Daybook.Releases.Features;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>Timers whose events a release has truncated are in the book after its first opening.</summary>
public sealed class TruncatedTimerTests
{
    public static TheoryData<string, string> Books => Fixture.Of("truncated-timers");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Pending_timers_fire_once_although_the_read_models_are_lost_after_the_first_opening(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await (await fixture.Sample.OpenAsync()).DisposeAsync();
        var files = Directory.GetFiles(fixture.Sample.BookFolder, "read-models.db*");
        Assert.NotEmpty(files);
        Array.ForEach(files, File.Delete);

        await SampleAssert.TimersFireOnceAsync(fixture.Sample);

        await AssertGuestExpiredAsync(fixture.Sample, times: 1);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Aggregate_cancels_its_timer_after_a_repartitioning(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await ((TruncatedTimersSample)fixture.Sample).RepartitionAsync(3);
        await using (var book = await fixture.Sample.OpenAsync())
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Buy("host"), Step.IdOf(9001)));

        await SampleAssert.TimersFireOnceAsync(fixture.Sample);

        await AssertGuestExpiredAsync(fixture.Sample, times: 0);
    }

    private static async Task AssertGuestExpiredAsync(Sample sample, int times)
    {
        await using var book = await sample.OpenAsync();
        Assert.Equal(times, (await book.ReadAsync<Seat>("guest")).State!.Expiries);
        Assert.All(book.Projections.Status, status => Assert.Null(status.Error));
    }
}
