using Daybook.Releases.Features;
using Daybook.Releases.Scopes;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>What a release has stored for a tenant stays in that tenant's scope.</summary>
public sealed class TenantTests
{
    public static TheoryData<string, string> Books => Fixture.Of("tenants");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Unique_value_is_taken_and_person_is_forgotten_only_in_their_scope(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();
        var (north, south) = (book.ForTenant(TenantsSample.North), book.ForTenant(TenantsSample.South));
        var (choose, register) = (new ChooseLogin("m3", "only in north"), new Register("p1", "Ann", "ann@example.com"));

        Assert.Equal("login-taken", Assert.IsType<Outcome.Rejected>(await north.SendAsync(choose, Step.IdOf(9001))).Reason);
        Assert.IsType<Outcome.Accepted>(await south.SendAsync(choose, Step.IdOf(9001)));
        Assert.Equal("forgotten", Assert.IsType<Outcome.Rejected>(await north.SendAsync(register, Step.IdOf(9002))).Reason);
        Assert.IsType<Outcome.Accepted>(await south.SendAsync(register, Step.IdOf(9002)));
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Named_subscription_continues_separately_for_each_tenant(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();

        Assert.Equal("student 0", await NextStudentAsync(book.ForTenant(TenantsSample.North)));
        Assert.Equal("ada", await NextStudentAsync(book.ForTenant(TenantsSample.South)));
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Pending_timers_fire_once_in_their_scopes(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync(SampleAssert.AfterDue);
        await Wait.UntilAsync(async () => !(await ExpiriesAsync(book)).Contains(0), "the timers fired");
        await book.SettleAsync();

        Assert.Equal([1, 1, 1], await ExpiriesAsync(book));
    }

    private static ValueTask<string> NextStudentAsync(TenantBook tenant) =>
        tenant.Streams.SubscribeAsync(FeaturesSample.Subscription, FeaturesSample.Enrollments)
            .Select(delivered => ((Enrolled)delivered.Deserialize()).Student).FirstAsync();

    private static async Task<List<int>> ExpiriesAsync(Book book)
    {
        var expiries = new List<int>();
        foreach (var tenant in TenantsSample.Scopes)
            expiries.Add((await TenantsSample.ScopeOf(book, tenant).ReadAsync<Seat>("pending")).State!.Expiries);
        return expiries;
    }
}
