using Daybook.Releases.Features;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Leaks;

namespace Daybook.Releases.Tests.Books;

/// <summary>Earlier releases named the claim of a unique value by that value.</summary>
public sealed class PlainClaimTests
{
    public static TheoryData<string, string> Books => FeatureTests.Books;

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Finalized_book_loses_its_plain_claims_and_keeps_its_values_unique(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        Assert.NotEmpty(FilesWithClaims());
        await using (var book = await fixture.Sample.OpenAsync())
        {
            await book.SendAsync(new ChooseLogin("m9", "leaving"), Step.IdOf(9000));
            await book.Admin.FinalizeUpgradeAsync();
            await book.Admin.DeleteAggregatesAsync([new StreamId("member/m9")]);
        }

        Assert.Empty(FilesWithClaims());
        await using var reopened = await fixture.Sample.OpenAsync();
        Assert.IsType<Outcome.Rejected>(await reopened.SendAsync(new ChooseLogin("m3", "taken"), Step.IdOf(9001)));
        Assert.IsType<Outcome.Accepted>(await reopened.SendAsync(new ChooseLogin("m3", "released"), Step.IdOf(9002)));

        SortedSet<string> FilesWithClaims() => new LeakSearch("member.login/released").InFolder(fixture["sample"]).Places;
    }
}
