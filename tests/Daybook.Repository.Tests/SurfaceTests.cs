using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Repository.Tests;

/// <summary>Other packages reach Core's internals through three doors: the log, the operations and the host interface.</summary>
[Integration]
public sealed class SurfaceTests
{
    private static readonly string[] Doors = ["src/Daybook.Core/Log", "src/Daybook.Core/Operations", "src/Daybook.Core/Book/Host"];

    private static readonly ILookup<Type, string> Users = Assemblies.All
        .SelectMany(CoreInternals.TypesUsedBy, (assembly, type) => (Type: type, User: assembly.GetName().Name!))
        .ToLookup(use => use.Type, use => use.User);

    [Fact]
    public void Internal_types_that_other_packages_use_are_in_the_log_the_operations_or_the_host_interface()
    {
        Assert.NotEmpty(Users);
        var offered = Doors.SelectMany(door => Repository.Files(door, ".cs"))
            .Concat(Repository.Files("src/Daybook.Core/Features/Optional", "Report.cs")) // the results of a feature's operations
            .SelectMany(file => FolderUses.TypeNamesIn(CSharpSyntaxTree.ParseText(Repository.Read(file)))).ToHashSet();

        Repository.ExpectNone(
            Users.Where(users => !offered.Contains(users.Key.Name.Split('`')[0])).Select(Describe),
            $"Use what {string.Join(", ", Doors)} offer instead.");
    }

    [Fact]
    public void Other_packages_reach_the_inside_of_a_book_and_its_builder_only_through_the_host_interface()
    {
        Repository.ExpectNone(
            from assembly in Assemblies.All
            from type in new[] { typeof(Book), typeof(DaybookBuilder) }
            from member in CoreInternals.MembersUsedBy(assembly, type)
            where member != "DaybookBuilder.get_Setup"
            select $"{member}: {assembly.GetName().Name}",
            "Add what the package needs to the host interface.");
    }

    [Theory]
    [InlineData("RecordKind", "Log Partition")]
    [InlineData("JournalManifest", "Log")]
    [InlineData("ManifestRecord", "Log")]
    [InlineData("ChainPages", "Log")]
    [InlineData("BookKeys", "Log")]
    public void Only_the_log_knows_record_kinds_manifests_and_coordination_keys(string type, string areas)
    {
        var users = Repository.Files("src/Daybook.Core", ".cs")
            .Where(file => Regex.IsMatch(Repository.Read(file), $@"\b{type}\b")).ToList();

        Assert.NotEmpty(users);
        Repository.ExpectNone(
            users.Where(file => !areas.Split(' ').Contains(file.Split('/')[2])),
            $"These files use {type}. Add what they need to StoredBook, StoredJournal or JournalRecord.");
    }

    [Fact]
    public void Operations_and_features_find_consumers_only_through_the_registry()
    {
        string[] folders = ["Core/Operations", "Core/Features/Optional", "Cli", "Dashboard"];
        const string Direct = @"\.(List|Read|Delete)Subscriptions?Async|new SubscriptionRecord|\.Progress\.(List|Read|Retire)Async";

        Assert.Matches(Direct, Repository.Read("src/Daybook.Core/Book/Host/ConsumerRegistry.cs"));
        Repository.ExpectNone(
            folders.SelectMany(folder => Repository.Files($"src/Daybook.{folder}", ".cs"))
                .Where(file => Regex.IsMatch(Repository.Read(file), $@"{Direct}|rojections\.Status\b")),
            "Ask ConsumerRegistry, so that no kind of consumer is left out.");
    }

    private static string Describe(IGrouping<Type, string> users) => $"{users.Key.Name}: {string.Join(", ", users)}";
}
