using Daybook.Releases.Features;
using Daybook.Releases.Tests.Support;
using Daybook.Releases.TimerKeys;

namespace Daybook.Releases.Tests.Books;

/// <summary>Releases have stored a timer with an ambiguous key in different aggregates.</summary>
public sealed class TimerKeyTests
{
    public static TheoryData<string, string> Books => Fixture.Of("timer-keys");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Stored_timers_are_cancelled_and_replaced_before_the_upgrade_is_finalized(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using (var book = await fixture.Sample.OpenAsync())
        {
            await book.SendAsync(new SendBill("cancelled", null), Step.IdOf(100));
            await book.SendAsync(new SendBill("replaced", FeaturesSample.Due.AddSeconds(1)), Step.IdOf(101));
            await book.SendAsync(new SendBill("new", FeaturesSample.Due), Step.IdOf(102));
            await book.SendAsync(new Buy("new"), Step.IdOf(103));
            await book.SettleAsync();
        }

        await using var later = await fixture.Sample.OpenAsync(SampleAssert.AfterDue);
        await Wait.UntilAsync(
            async () => await ExpiriesAsync(later, "kept") > 0 && await ExpiriesAsync(later, "replaced") > 0, "the timers fired");
        await later.SettleAsync();
        foreach (var (seat, expiries) in new[] { ("kept", 1), ("cancelled", 0), ("replaced", 1), ("new", 0) })
            Assert.Equal((seat, expiries), (seat, await ExpiriesAsync(later, seat)));
    }

    private static async Task<int> ExpiriesAsync(Book book, string seat) => (await book.ReadAsync<Seat>(seat)).State!.Expiries;
}
