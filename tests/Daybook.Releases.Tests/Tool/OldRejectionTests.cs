using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary>Earlier releases recorded the stream of a conflict, but not the aggregates of a rejection.</summary>
public sealed class OldRejectionTests
{
    public static TheoryData<string, string> Books => Fixture.Of("accounts");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Old_rejection_says_what_it_lacks_and_an_old_conflict_is_listed(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        string[] book = ["--book", fixture.Sample.BookFolder];

        var outcome = await InProcessTool.RunAsync(["outcome", $"{Step.IdOf(204)}", .. book]);
        var list = await InProcessTool.RunAsync(["rejections", "account/a1", .. book]);

        Assert.Matches(@"Rejected: insufficient-funds.*\s+time +20.*\s+command +not known.*\s+aggregates +not recorded", outcome);
        Assert.Contains($"{Step.IdOf(203)}", list, StringComparison.Ordinal);
        Assert.DoesNotContain($"{Step.IdOf(204)}", list, StringComparison.Ordinal);
        Assert.Contains("do not name their aggregates", list, StringComparison.Ordinal);
    }
}
