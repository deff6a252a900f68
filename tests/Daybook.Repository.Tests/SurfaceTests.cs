using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Repository.Tests;

/// <summary>Other packages reach Core's internals through three doors: the log, the operations and the host interface.</summary>
public sealed class SurfaceTests
{
    private const int MaxTypes = 40;

    private static readonly string[] Doors = ["src/Daybook.Core/Log", "src/Daybook.Core/Operations", "src/Daybook.Core/Book/Host"];

    private static readonly ILookup<Type, string> Users = Assemblies.All
        .SelectMany(CoreInternals.TypesUsedBy, (assembly, type) => (Type: type, User: assembly.GetName().Name!))
        .ToLookup(use => use.Type, use => use.User);

    [Fact]
    public void At_most_40_internal_types_of_Core_are_used_outside_it()
    {
        Assert.NotEmpty(Users);
        Repository.ExpectNone(
            Users.Count > MaxTypes ? Users.Select(Describe).Order() : [],
            $"Other packages use {Users.Count} internal types of Core. Move the code that needs them into Core.");
    }

    [Fact]
    public void They_are_declared_in_the_log_the_operations_or_the_host_interface()
    {
        var offered = Doors.SelectMany(door => Repository.Files(door, ".cs"))
            .SelectMany(file => FolderUses.TypeNamesIn(CSharpSyntaxTree.ParseText(Repository.Read(file)))).ToHashSet();

        Repository.ExpectNone(
            Users.Where(users => !offered.Contains(users.Key.Name.Split('`')[0])).Select(Describe),
            $"Use what {string.Join(", ", Doors)} offer instead.");
    }

    [Fact]
    public void Other_packages_use_no_internal_members_of_the_book_or_its_builder()
    {
        Repository.ExpectNone(
            from assembly in Assemblies.All
            from type in new[] { typeof(Book), typeof(DaybookBuilder) }
            from member in CoreInternals.MembersUsedBy(assembly, type)
            select $"{member}: {assembly.GetName().Name}",
            "Add what the package needs to the host interface.");
    }

    private static string Describe(IGrouping<Type, string> users) => $"{users.Key.Name}: {string.Join(", ", users)}";
}
