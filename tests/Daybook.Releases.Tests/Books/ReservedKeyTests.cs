using Daybook.Releases.Features;
using Daybook.Releases.Reserved;
using Daybook.Releases.Tests.Support;
using static Daybook.Releases.Reserved.ReservedKeysSample;

namespace Daybook.Releases.Tests.Books;

/// <summary>Aggregates under keys that start with <c>@tenant:</c>, which 0.1.0 stored like any others.</summary>
public sealed class ReservedKeyTests
{
    public static TheoryData<string, string> Books => Fixture.Of("reserved-keys");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Error_names_the_remedy_and_the_book_is_whole_once_it_is_applied(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var sample = (ReservedKeysSample)fixture.Sample;
        sample.AllowsKeys = false;
        await using (var book = await sample.OpenAsync())
        {
            var read = await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadAsync<Course>(Acme + "physics"));
            var sent = await Assert.ThrowsAsync<DaybookException>(async () => await sample.Next.SendAsync(book));
            Assert.All([read, sent], error => Assert.Contains("AllowReservedKeys", error.Message, StringComparison.Ordinal));
        }
        sample.AllowsKeys = true;

        await SampleAssert.IsWholeAsync(sample);
        await UniqueValuesStayTakenAsync(sample);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Unique_values_stay_taken_until_they_are_given_up(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await UniqueValuesStayTakenAsync(fixture.Sample);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Document_continues_under_its_key_and_a_tenant_gets_its_own(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();

        await fixture.Sample.Next.SendAsync(book);
        await book.ForTenant("north").SendAsync(new Enroll("physics", "ada"), Step.IdOf(9001));
        await book.SettleAsync();

        Assert.Equal([new(Acme + "physics", 3), new("physics", 1), new Roster("biology", 1)],
            await book.ReadModel<Roster>().QueryAsync().Select(row => row.Value).ToListAsync());
        Assert.Equal(new Student(2), (await book.ReadAsync<Student>("ada")).State);
        Assert.Throws<DaybookException>(() => book.ForTenant("acme"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pending_timer_fires_even_if_the_read_models_are_lost(bool areLost)
    {
        using var fixture = new Fixture("0.1.0", "reserved-keys");
        if (areLost)
            File.Delete(Path.Combine(fixture.Sample.BookFolder, "read-models.db"));

        await using var book = await fixture.Sample.OpenAsync(new SampleAssert.LaterTime(FeaturesSample.Due - DateTimeOffset.UtcNow));
        await Wait.UntilAsync(async () => (await book.ReadAsync<Seat>(Acme + "pending")).State!.Expiries > 0, "the timer has fired");

        await book.SettleAsync();
        Assert.Equal(new Seat(false, 1), (await book.ReadAsync<Seat>(Acme + "pending")).State);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Person_can_be_forgotten(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();

        await book.PersonalData.ForgetAsync(StreamId.For("person", Acme + "ann"));

        Assert.Equal(new Person(null, "(erased)"), (await book.ReadAsync<Person>(Acme + "ann")).State);
    }

    private static async Task UniqueValuesStayTakenAsync(Sample sample)
    {
        await using var book = await sample.OpenAsync();
        Assert.Empty((await book.Admin.BackfillUniqueValuesAsync()).Conflicts);
        var id = 9100;
        foreach (var (owner, login) in new[] { (Acme + "m1", "taken"), ("m2", Acme + "taken") })
        {
            var taken = await book.SendAsync(new ChooseLogin("m3", login), Step.IdOf(id++));
            Assert.Equal("login-taken", Assert.IsType<Outcome.Rejected>(taken).Reason);
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new ChooseLogin(owner, $"not {login}"), Step.IdOf(id++)));
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new ChooseLogin("m3", login), Step.IdOf(id++)));
        }
    }
}
