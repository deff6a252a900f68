using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>Holds Core to the diagram of its areas in docs/architecture.md.</summary>
public sealed partial class AreaTests
{
    private const string Core = "src/Daybook.Core";

    private static readonly ILookup<string, string> Arrows = Arrow().Matches(Repository.Read("docs/architecture.md"))
        .ToLookup(arrow => arrow.Groups["from"].Value, arrow => arrow.Groups["to"].Value);

    [Fact]
    public void The_diagram_shows_exactly_the_folders_of_Core()
    {
        var drawn = Arrows.SelectMany(arrows => arrows.Append(arrows.Key)).Distinct();

        Assert.Equal(FolderUses.Of(Core).Keys.Where(folder => folder != "Compatibility").Order(), drawn.Order());
    }

    [Fact]
    public void An_area_uses_only_what_its_arrows_lead_to()
    {
        Repository.ExpectNone(
            from area in FolderUses.Of(Core)
            where area.Key != "Compatibility"
            from use in area.Value
            where !FolderUses.Reaches(name => Arrows[name], area.Key, use.Key)
            select $"{area.Key} → {use.Key}: {use.Value}",
            "The diagram in docs/architecture.md does not allow these uses. Move the type down, or attach the feature at a named point.");
    }

    [GeneratedRegex(@"^ +(?<from>\w+) --> (?<to>\w+)\r?$", RegexOptions.Multiline)]
    private static partial Regex Arrow();
}
