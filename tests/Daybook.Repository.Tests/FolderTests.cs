using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

/// <summary>Folders of a project depend on each other in one direction, so that a reader can begin at the bottom.</summary>
public sealed class FolderTests
{
    private static readonly Dictionary<string, MetadataReference> References = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
        .Split(Path.PathSeparator).DistinctBy(path => Path.GetFileName(path)) // the runtime may name its core library twice
        .ToDictionary(path => Path.GetFileNameWithoutExtension(path), path => (MetadataReference)MetadataReference.CreateFromFile(path));

    private static readonly SyntaxTree Usings = CSharpSyntaxTree.ParseText(
        "global using System; global using System.Collections.Generic; global using System.Linq; global using System.Threading; global " +
        "using System.Threading.Tasks;");

    public static TheoryData<string> Projects => [.. Repository.Files("src", ".csproj").Select(path => Path.GetDirectoryName(path)!)];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_of_a_project_form_no_circle(string project)
    {
        var uses = UsesOf(project);
        var circular = uses.Keys.Where(folder => Reaches(uses, folder, folder)).Order().ToArray();
        Assert.True(circular.Length == 0,
            $"{circular.Length} folders of {project} use each other in a circle: {string.Join(", ", circular)}. Move the type to the " +
            "folder that is lower down.\n  " +
            string.Join("\n  ", circular.SelectMany(
                from => uses[from].Where(use => circular.Contains(use.Key)).Select(use => $"{from} → {use.Key}: {use.Value}"))));
    }

    /// <summary>For each folder the folders that it uses, each with one place as an example.</summary>
    private static Dictionary<string, Dictionary<string, string>> UsesOf(string project)
    {
        var trees = Repository.Files(project, ".cs").Select(file => CSharpSyntaxTree.ParseText(Repository.Read(file), path: file))
            .ToArray();
        var others = References.Where(reference => reference.Key != Path.GetFileName(project)).Select(reference => reference.Value);
        var compilation = CSharpCompilation.Create("Folders", [.. trees, Usings], others);
        var declaring = trees
            .SelectMany(tree => TypeNamesIn(tree).Select(name => (Name: name, Folder: FolderOf(project, tree))))
            .ToLookup(type => type.Name, type => type.Folder);
        var uses = new Dictionary<string, Dictionary<string, string>>();
        foreach (var tree in trees)
        {
            var (model, from) = (compilation.GetSemanticModel(tree), FolderOf(project, tree));
            var used = uses.TryGetValue(from, out var known) ? known : uses[from] = [];
            foreach (var name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>())
            {
                // Binding is slow, so bind only names that could add a dependency.
                if (declaring[name.Identifier.Text].All(folder => folder == from || used.ContainsKey(folder)))
                    continue;
                if (model.GetSymbolInfo(name).Symbol is not INamedTypeSymbol { DeclaringSyntaxReferences.Length: > 0 } type)
                    continue;
                // forwarders add to a type without moving it
                var to = type.DeclaringSyntaxReferences.Select(part => FolderOf(project, part.SyntaxTree))
                    .MinBy(folder => folder == "Compatibility")!;
                if (to != from)
                    used[to] = $"{type.Name} in {Path.GetFileName(tree.FilePath)}";
            }
        }
        return uses;
    }

    private static IEnumerable<string> TypeNamesIn(SyntaxTree tree) => tree.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
        .Select(node => (node as BaseTypeDeclarationSyntax)?.Identifier.Text ?? (node as DelegateDeclarationSyntax)?.Identifier.Text)
        .OfType<string>();

    private static string FolderOf(string project, SyntaxTree tree) =>
        Path.GetRelativePath(project, tree.FilePath).Split('/') is [var folder, _, ..] ? folder : ".";

    private static bool Reaches(Dictionary<string, Dictionary<string, string>> uses, string from, string to)
    {
        var (seen, open) = (new HashSet<string>(), new Stack<string>([from]));
        while (open.TryPop(out var folder))
        {
            foreach (var next in uses.GetValueOrDefault(folder, []).Keys)
            {
                if (next == to)
                    return true;
                if (seen.Add(next))
                    open.Push(next);
            }
        }
        return false;
    }
}
