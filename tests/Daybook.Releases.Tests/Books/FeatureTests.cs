using Daybook.Releases.Features;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>What a book has to remember in order to behave correctly later, beyond what can be read from it.</summary>
public sealed class FeatureTests
{
    public static TheoryData<string, string> Books => Fixture.Of("features");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Pending_timer_fires_once(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await SampleAssert.TimersFireOnceAsync(fixture.Sample);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Named_subscription_continues_with_the_event_that_it_had_in_hand(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();
        var students = await book.Streams.SubscribeAsync(FeaturesSample.Subscription, FeaturesSample.Enrollments)
            .Select(delivered => ((Enrolled)delivered.Deserialize()).Student).Take(2).ToListAsync();
        Assert.Equal(["cy", "dee"], students);
        Assert.Equal("no address", Assert.Single(await book.Streams.ParkedAsync(FeaturesSample.Subscription)).Reason);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Unique_value_stays_taken_and_a_released_one_stays_free(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();
        var taken = await book.SendAsync(new ChooseLogin("m3", "taken"), Step.IdOf(9001));
        Assert.Equal("login-taken", Assert.IsType<Outcome.Rejected>(taken).Reason);
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new ChooseLogin("m3", "released"), Step.IdOf(9002)));
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Erased_person_stays_erased_and_the_other_stays_readable(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();
        Assert.Equal(new Person("Ann", "ann@example.com"), (await book.ReadAsync<Person>("kept")).State);
        Assert.Equal(new Person(null, "(erased)"), (await book.ReadAsync<Person>("erased")).State);
        var again = await book.SendAsync(new Register("erased", "Ben", "ben@example.com"), Step.IdOf(9001));
        Assert.Equal("forgotten", Assert.IsType<Outcome.Rejected>(again).Reason);
    }
}
