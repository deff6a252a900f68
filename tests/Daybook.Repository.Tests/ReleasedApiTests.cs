using System.Reflection;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Repository.Tests;

/// <summary>The build compares each assembly with its releases (tests/Releases/api.md). These tests cover what it cannot see.</summary>
[Integration]
public sealed class ReleasedApiTests
{
    private static readonly MetadataReference s_runtime = MetadataReference.CreateFromFile(typeof(object).Assembly.Location);

    public static TheoryData<string> Releases => [.. Baselines.Select(file => file.Split('/')[2]).Distinct()];

    private static IEnumerable<string> Baselines =>
        Repository.Files("tests/Releases", ".dll").Where(file => file.Split('/') is [_, _, _, "api", _]);

    [Fact]
    public void Every_released_assembly_is_still_built()
    {
        Assert.NotEmpty(Baselines);
        Repository.ExpectNone(
            Baselines.Select(NameOf).Except(Repository.Files("src", ".csproj").Select(NameOf)),
            "A package of a release must not disappear. Keep its project, with type forwards if its code has moved.");
    }

    [Fact]
    public void Every_suppression_has_a_target_and_a_reason()
    {
        Repository.ExpectNone(
            from file in Repository.Files("tests/Releases", ".suppressions.xml")
            from suppression in XDocument.Parse(Repository.Read(file)).Descendants("Suppression")
            where suppression.Element("Target") is null || suppression.FirstNode is not XComment
            select $"{file}: {suppression.Value}",
            "Restore the member, or begin its suppression with a comment that gives the reason and the replacement.");
    }

    [Theory, MemberData(nameof(Releases))]
    public void Members_keep_their_defaults_modifiers_and_constants(string release)
    {
        var files = Baselines.Where(file => file.Split('/')[2] == release).ToList();
        var released = Of(files.Select(file => Path.Combine(Repository.Root, file)));
        var current = Of(files.Select(file => BuiltFile(NameOf(file))));

        Repository.ExpectNone(
            released.SourceModule.ReferencedAssemblySymbols.Where(assembly => assembly.Name.StartsWith("Daybook", StringComparison.Ordinal))
                .SelectMany(assembly => SourceBreaks.Between(assembly, current)),
            $"These changes break programs written for {release}. Undo them, or add an overload.");
    }

    [Theory]
    [InlineData("public void M(int a = 1) { }", "public void M(int a) { }", "'a' is no longer optional")]
    [InlineData("public void M(params int[] a) { }", "public void M(int[] a) { }", "'a' is no longer params")]
    [InlineData("public void M(ref int a) { }", "public void M(out int a) => a = 0;", "'a' is passed differently")]
    [InlineData("public void M() { }", "public static void M() { }", "'static' has changed")]
    [InlineData("public int P { get; set; }", "public int P { get; init; }", "'init' has changed")]
    [InlineData("public int P { get; set; }", "public required int P { get; set; }", "P is now required")]
    [InlineData("public interface I;", "public interface I : System.IDisposable;", "IDisposable is now required")]
    [InlineData("public const int N = 1;", "public const int N = 2;", "the constant has changed")]
    public void Search_for_source_breaks_finds(string before, string after, string change) =>
        Assert.EndsWith(change, Assert.Single(SourceBreaks.Between(Class(before).Assembly, Class(after))), StringComparison.Ordinal);

    private static string NameOf(string file) => Path.GetFileNameWithoutExtension(file);

    private static string BuiltFile(string name)
    {
        var configuration = typeof(ReleasedApiTests).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        return Directory.EnumerateDirectories(Path.Combine(Repository.Root, "src", name, "bin", configuration))
            .Select(framework => Path.Combine(framework, name + ".dll")).First(File.Exists);
    }

    private static CSharpCompilation Class(string member) =>
        CSharpCompilation.Create("Sample", [CSharpSyntaxTree.ParseText($"public class C {{ {member} }}")], [s_runtime]);

    private static CSharpCompilation Of(IEnumerable<string> assemblies) => CSharpCompilation.Create("Api", references: assemblies
        .Concat(((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => !NameOf(path).StartsWith("Daybook", StringComparison.Ordinal)))
        .DistinctBy(NameOf).Select(path => MetadataReference.CreateFromFile(path)));
}
