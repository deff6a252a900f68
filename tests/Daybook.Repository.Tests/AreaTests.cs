using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>Holds Core to the diagram of its areas in docs/internals/architecture.md, and to the table of the folders of consumers.
/// </summary>
[Integration]
public sealed partial class AreaTests
{
    private const string Core = "src/Daybook.Core";

    private static readonly ILookup<string, string> Arrows = Arrow().Matches(Repository.Read("docs/internals/architecture.md"))
        .ToLookup(arrow => arrow.Groups["from"].Value, arrow => arrow.Groups["to"].Value);

    /// <summary>From the top down. The files next to the folders come last.</summary>
    private static readonly List<string> ConsumerFolders =
        [.. ConsumerRow().Matches(Repository.Read("docs/internals/architecture.md")).Select(row => row.Groups["folder"].Value), "."];

    public static TheoryData<string> Features =>
        [.. Repository.Files($"{Core}/Features/Optional", ".cs").Select(file => file.Split('/')[4]).Distinct()];

    [Fact]
    public void The_diagram_shows_exactly_the_folders_of_Core()
    {
        var drawn = Arrows.SelectMany(arrows => arrows.Append(arrows.Key)).Distinct();

        Assert.Equal(FolderUses.Of(Core).Keys.Order(), drawn.Order());
    }

    [Fact]
    public void An_area_uses_only_what_its_arrows_lead_to()
    {
        Repository.ExpectNone(
            from area in FolderUses.Of(Core)
            from use in area.Value
            where !FolderUses.Reaches(name => Arrows[name], area.Key, use.Key)
            select $"{area.Key} → {use.Key}: {use.Value}",
            "The diagram in docs/internals/architecture.md does not allow these uses. " +
            "Move the type down, or attach the feature at a named point.");
    }

    [Fact]
    public void The_table_shows_exactly_the_folders_of_Consumers() =>
        Assert.Equal(FolderUses.Of($"{Core}/Consumers").Keys.Order(), ConsumerFolders.Order());

    [Fact]
    public void A_folder_of_Consumers_uses_only_those_below_it() => Repository.ExpectNone(
        from folder in FolderUses.Of($"{Core}/Consumers")
        from use in folder.Value
        where ConsumerFolders.IndexOf(use.Key) < ConsumerFolders.IndexOf(folder.Key)
        select $"{folder.Key} → {use.Key}: {use.Value}",
        "The table in docs/internals/architecture.md does not allow these uses. Move the type down or its user up, " +
        "or let the lower folder declare an interface, as Projections does with ISideEffect.");

    [Fact]
    public void The_engine_knows_nothing_about_personal_data()
    {
        // These describe what is stored: coordination records, and what a promoted book leaves behind.
        string[] storedFormat = ["BookKeys.cs", "CheckRecords.cs", "BookIdentity.cs"];
        string[] areas = ["Log", "Partition", "Rpc"];

        Repository.ExpectNone(
            from area in areas
            from file in Repository.Files($"{Core}/{area}", ".cs")
            where !storedFormat.Contains(Path.GetFileName(file))
            from line in Repository.Lines(file)
            where PersonalData().IsMatch(line)
            select $"{file}: {line.Trim()}",
            "Personal data is a feature. Use one of the points under \"Features\" in docs/internals/architecture.md.");
    }

    [Fact]
    public void The_engine_knows_nothing_about_suspended_or_deleted_tenants() => Repository.ExpectNone(
        from file in Repository.Files($"{Core}/Partition", ".cs").Concat(Repository.Files($"{Core}/Rpc", ".cs"))
        from line in Repository.Lines(file)
        where ClosedTenant().IsMatch(line)
        select $"{file}: {line.Trim()}",
        "Offboarding is a feature. Ask the StreamGate instead.");

    [Theory]
    [MemberData(nameof(Features))]
    public void Only_the_list_and_the_features_that_need_it_use_a_feature(string folder) => Repository.ExpectNone(
        FeatureFolders.UsesOf(folder), "Move this code into the feature's folder, or state the need in FeatureList.");

    [Fact]
    public void A_remaining_use_of_a_feature_is_found() =>
        Assert.Equal([$"{Core}/Features/FeatureList.cs: AsOfFeature"], FeatureFolders.UsesOf("AsOf", keepsList: true));

    [Theory, Soak]
    [MemberData(nameof(Features))]
    public void Core_compiles_without_a_feature(string folder) =>
        Repository.ExpectNone(FeatureFolders.ErrorsWithout(folder), $"Core needs something from Features/Optional/{folder}.");

    [GeneratedRegex(@"(closed|suspended|deleted) ?tenant|tenant( is | was )?(closed|suspended|deleted|record|stat)|\.Tenants\b|offboard",
        RegexOptions.IgnoreCase)]
    private static partial Regex ClosedTenant();

    [GeneratedRegex("personal|subject|erasure|key ?(store|ring)", RegexOptions.IgnoreCase)]
    private static partial Regex PersonalData();

    [GeneratedRegex(@"^ +(?<from>\w+) --> (?<to>\w+)\r?$", RegexOptions.Multiline)]
    private static partial Regex Arrow();

    [GeneratedRegex(@"^\| `Consumers/(?<folder>\w+)` \|", RegexOptions.Multiline)]
    private static partial Regex ConsumerRow();
}
