using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary>Releases before 0.3.0 recorded the stream of a conflict, but not the aggregates of a rejection.</summary>
public sealed class OldRejectionTests
{
    [Theory, InlineData("0.1.0-preview"), InlineData("0.1.0"), InlineData("0.2.0")]
    public async Task Old_rejection_says_what_it_lacks_and_an_old_conflict_is_listed(string release)
    {
        using var fixture = new Fixture(release, "accounts");
        string[] book = ["--book", fixture.Sample.BookFolder];

        var outcome = await InProcessTool.RunAsync(["outcome", $"{Step.IdOf(204)}", .. book]);
        var list = await InProcessTool.RunAsync(["rejections", "account/a1", .. book]);

        Assert.Matches(@"Rejected: insufficient-funds.*\s+time +20.*\s+command +not known.*\s+aggregates +not recorded", outcome);
        Assert.Contains($"{Step.IdOf(203)}", list, StringComparison.Ordinal);
        Assert.DoesNotContain($"{Step.IdOf(204)}", list, StringComparison.Ordinal);
        Assert.Contains("do not name their aggregates", list, StringComparison.Ordinal);
    }
}
