using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

/// <summary>Which top-level folders of a project use types of which others.</summary>
internal static class FolderUses
{
    public static readonly Dictionary<string, MetadataReference> References = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
        .Split(Path.PathSeparator).DistinctBy(path => Path.GetFileName(path)) // the runtime may name its core library twice
        .ToDictionary(path => Path.GetFileNameWithoutExtension(path), path => (MetadataReference)MetadataReference.CreateFromFile(path));

    private static readonly SyntaxTree Usings = CSharpSyntaxTree.ParseText(
        "global using System; global using System.Collections.Generic; global using System.Linq; global using System.Threading; global " +
        "using System.Threading.Tasks;");

    private static readonly ConcurrentDictionary<string, Lazy<Dictionary<string, Dictionary<string, string>>>> Known = new();

    /// <summary>For each folder the folders that it uses, each with one place as an example.</summary>
    public static Dictionary<string, Dictionary<string, string>> Of(string project) =>
        Known.GetOrAdd(project, key => new(() => Find(key))).Value;

    public static IEnumerable<string> TypeNamesIn(SyntaxTree tree) => tree.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
        .Select(node => (node as BaseTypeDeclarationSyntax)?.Identifier.Text ?? (node as DelegateDeclarationSyntax)?.Identifier.Text)
        .OfType<string>();

    public static bool Reaches(Func<string, IEnumerable<string>> uses, string from, string to)
    {
        var (seen, open) = (new HashSet<string>(), new Stack<string>([from]));
        while (open.TryPop(out var folder))
        {
            foreach (var next in uses(folder))
            {
                if (next == to)
                    return true;
                if (seen.Add(next))
                    open.Push(next);
            }
        }
        return false;
    }

    private static Dictionary<string, Dictionary<string, string>> Find(string project)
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
                // forwarders and features add to a type without moving it
                var to = type.DeclaringSyntaxReferences.Select(part => FolderOf(project, part.SyntaxTree))
                    .MinBy(folder => folder is "Features")!;
                if (to != from)
                    used[to] = $"{type.Name} in {Path.GetFileName(tree.FilePath)}";
            }
        }
        return uses;
    }

    private static string FolderOf(string project, SyntaxTree tree) =>
        Path.GetRelativePath(project, tree.FilePath).Split(Path.DirectorySeparatorChar) switch
        {
            ["Features", "BuiltIn", ..] => "BuiltIn", // the book is built with these, so they are below it
            [var folder, _, ..] => folder,
            _ => ".",
        };
}
