using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

/// <summary>Finds out what Core would lack without the folder of a feature.</summary>
internal static class FeatureFolders
{
    private const string Features = "src/Daybook.Core/Features";

    private static readonly CSharpCompilation s_core = Compile();
    private static readonly SyntaxTree s_list = s_core.SyntaxTrees.Single(tree => tree.FilePath == $"{Features}/FeatureList.cs");

    /// <summary>The uses of a folder's types and members that remain once it is removed. It binds only names that the folder declares.
    /// </summary>
    public static IEnumerable<string> UsesOf(string folder, bool keepsList = false)
    {
        var (removed, list) = Remove(folder);
        var core = keepsList ? s_core : s_core.ReplaceSyntaxTree(s_list, list);
        var names = removed.SelectMany(ExportedNames).ToHashSet();
        return from tree in core.SyntaxTrees.Except(removed)
               let text = tree.ToString()
               where names.Any(name => text.Contains(name, StringComparison.Ordinal))
               let model = core.GetSemanticModel(tree)
               from name in tree.GetRoot().DescendantNodes(descendIntoTrivia: true).OfType<SimpleNameSyntax>()
               where names.Contains(name.Identifier.Text)
               let found = model.GetSymbolInfo(name)
               where found.CandidateSymbols.Append(found.Symbol)
                   .Any(symbol => symbol?.Locations is [_, ..] places && places.All(place => removed.Contains(place.SourceTree!)))
               select $"{tree.FilePath}: {name}";
    }

    /// <summary>The errors of a real compilation, with the source generators, once the folder is removed.</summary>
    public static IEnumerable<string> ErrorsWithout(string folder)
    {
        var (removed, list) = Remove(folder);
        CSharpGeneratorDriver.Create(Generators.OfCore())
            .RunGeneratorsAndUpdateCompilation(s_core.RemoveSyntaxTrees(removed).ReplaceSyntaxTree(s_list, list), out var rest, out _);
        return rest.GetDiagnostics().Where(each => each is { Severity: DiagnosticSeverity.Error, Id: not "DAYBOOK900" })
            .Select(each => each.ToString());
    }

    /// <summary>The files of a feature and of those that need it, and the list without their lines.</summary>
    private static (HashSet<SyntaxTree> Files, SyntaxTree List) Remove(string folder)
    {
        var (removed, lines) = (FilesIn(folder).ToHashSet(), new List<string>());
        foreach (var line in s_list.ToString().Split('\n'))
        {
            var named = line.Split(' ', '(', ')').Select(FileOf).OfType<SyntaxTree>().ToList();
            if (named.Exists(removed.Contains))
                removed.UnionWith(FilesIn(named[0].FilePath.Split('/')[4]));
            else
                lines.Add(line);
        }
        return (removed, CSharpSyntaxTree.ParseText(string.Join('\n', lines), path: s_list.FilePath));
    }

    private static SyntaxTree? FileOf(string word) => word.EndsWith("Feature", StringComparison.Ordinal)
        ? s_core.SyntaxTrees.FirstOrDefault(tree => Path.GetFileNameWithoutExtension(tree.FilePath) == word)
        : null;

    private static IEnumerable<SyntaxTree> FilesIn(string folder) =>
        s_core.SyntaxTrees.Where(tree => tree.FilePath.StartsWith($"{Features}/Optional/{folder}/", StringComparison.Ordinal));

    /// <summary>Other code can reach a file through its types, its extension members, and what it adds to a shared partial class.
    /// </summary>
    private static IEnumerable<string> ExportedNames(SyntaxTree tree)
    {
        var model = s_core.GetSemanticModel(tree);
        var types = tree.GetRoot().DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>().Select(node => model.GetDeclaredSymbol(node)).OfType<INamedTypeSymbol>();
        return types.SelectMany(type => type.Locations.Length > 1
                ? type.GetMembers().Where(member => member.Locations.Any(place => place.SourceTree == tree)).Append(type)
                : type.GetMembers().Where(member => member is IMethodSymbol { IsExtensionMethod: true }).Append(type)
                    .Concat(type.GetTypeMembers().Where(block => block.IsExtension).SelectMany(block => block.GetMembers())))
            .Select(symbol => symbol.Name);
    }

    private static CSharpCompilation Compile()
    {
        string[] usings = ["", ".Collections.Generic", ".IO", ".Linq", ".Net.Http", ".Threading", ".Threading.Tasks"];
        var trees = Repository.Files("src/Daybook.Core", ".cs")
            .Select(file => CSharpSyntaxTree.ParseText(Repository.Read(file), path: file))
            .Append(CSharpSyntaxTree.ParseText(string.Concat(usings.Select(name => $"global using System{name};"))));
        var references = FolderUses.References.Where(each => each.Key.Split('.')
            is ["System", ..] or ["Daybook", "Abstractions"] or ["Microsoft", "Extensions", .., "Abstractions"] or [_, "Win32", ..]);
        return CSharpCompilation.Create("Daybook.Core", trees, references.Select(each => each.Value),
            new(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true));
    }
}
