using System.Text.RegularExpressions;

namespace Daybook.Deploys.Tests.Changes;

public sealed partial class CatalogTests
{
    [Fact]
    public void Manual_lists_the_rules_that_the_campaigns_check()
    {
        var section = Checkout.Read("docs", "deploy", "upgrading.md").Split("\n## ")
            .Single(part => part.StartsWith("Changing your code", StringComparison.Ordinal));

        var rows = Row().Matches(section).Skip(2).Select(row => $"{row.Groups["change"]}: {row.Groups["effect"]}");

        Assert.Equal(Catalog.All.Select(change => $"{change.Rule.Text}: {WordsFor(change.Rule.Effect)}").Distinct(), rows);
    }

    [Fact]
    public void Every_part_of_an_application_is_changed_in_every_way()
    {
        var wanted = from verb in "add rename retype reorder remove".Split(' ')
                     from subject in "member key state event command projection reaction timer".Split(' ')
                     select $"{verb} {subject}";

        Assert.Empty(wanted.Except(Catalog.All.Select(change => string.Join(' ', change.Name.Split(' ')[..2]))));
    }

    [Fact]
    public void Every_change_changes_the_code() => Assert.All(Catalog.All,
        change => Assert.NotEqual(new ReleaseSource(new()).Text, new ReleaseSource(change.Apply(new())).Text));

    private static string WordsFor(Effect effect) => effect switch
    {
        Effect.Works => "works",
        Effect.Refused => "refused",
        Effect.CommandsFail => "commands fail",
        _ => "stalls",
    };

    [GeneratedRegex(@"^\| (?<change>[^|]+) \| (?<effect>[^|]+) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
