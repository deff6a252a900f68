using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

/// <summary>Finds the C# blocks of the pages, and makes one program of those of a page.</summary>
internal static partial class PageCode
{
    /// <summary>Its code needs the SDK of Aspire, and calls nothing of Daybook.</summary>
    internal const string AppHostPage = "docs/deploy/aspire.md";

    private const string ImplicitUsings = """
        global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq;
        global using System.Threading; global using System.Threading.Tasks;
        global using Microsoft.AspNetCore.Builder; global using Microsoft.Extensions.DependencyInjection; global using Microsoft.Extensions.Hosting;
        """;

    private static readonly CSharpParseOptions Options = CSharpParseOptions.Default.WithLanguageVersion(LanguageVersion.Preview);

    /// <summary>All assemblies of these tests.</summary>
    internal static IReadOnlyList<MetadataReference> References { get; } =
        [.. Platform().Select(path => MetadataReference.CreateFromFile(path))];

    /// <summary>The page on Aspire needs its SDK, so <c>AspireTests</c> builds and runs that one.</summary>
    internal static IEnumerable<string> Pages => Repository.Files("docs", ".md").Concat(Repository.Files("src", ".md"))
        .Prepend("README.md").Where(page => page != AppHostPage && Blocks(page).Any());

    internal static IEnumerable<string> Blocks(string page) => BlocksIn(Repository.Read(page));

    internal static IEnumerable<string> BlocksIn(string text) => Block().Matches(text).Select(block => block.Groups["code"].Value);

    internal static SyntaxTree Parse(string code) => CSharpSyntaxTree.ParseText(code, Options);

    /// <summary>Directives first, then statements, then types, each in the order of the page.</summary>
    internal static CompilationUnitSyntax Program(IEnumerable<string> blocks)
    {
        var units = blocks.Select(block => CSharpSyntaxTree.ParseText(block, Options).GetCompilationUnitRoot()).ToList();
        var usings = units.SelectMany(unit => unit.Usings).DistinctBy(directive => directive.ToString());
        var members = units.SelectMany(unit => unit.Members).ToLookup(member => member is GlobalStatementSyntax);
        return SyntaxFactory.CompilationUnit().AddUsings([.. usings]).AddMembers([.. members[true], .. members[false]]);
    }

    internal static Compilation Compile(
        string code, IEnumerable<ISourceGenerator> generators, IEnumerable<MetadataReference>? references = null)
    {
        var program = CSharpSyntaxTree.ParseText(code, Options);
        var kind = program.GetCompilationUnitRoot().Members.Any(member => member is GlobalStatementSyntax)
            ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary;
        var compilation = CSharpCompilation.Create(
            "Snippets", [CSharpSyntaxTree.ParseText(ImplicitUsings, Options), program], references ?? References,
            new CSharpCompilationOptions(kind, nullableContextOptions: NullableContextOptions.Enable));
        CSharpGeneratorDriver.Create(generators, parseOptions: Options).RunGeneratorsAndUpdateCompilation(compilation, out var complete,
            out _);
        return complete;
    }

    internal static IEnumerable<string> Errors(IEnumerable<Diagnostic> diagnostics) => diagnostics
        .Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
        .Select(diagnostic => $"{diagnostic.GetMessage()} ({LineOf(diagnostic)})");

    private static string LineOf(Diagnostic diagnostic) =>
        diagnostic.Location.SourceTree?.GetText().Lines[diagnostic.Location.GetLineSpan().StartLinePosition.Line].ToString().Trim() ?? "";

    private static IEnumerable<string> Platform() => ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
        .Split(Path.PathSeparator)
        .Concat(Assemblies.All.Select(assembly => assembly.Location))
        .DistinctBy(path => Path.GetFileName(path));

    /// <summary>One in a list is indented.</summary>
    [GeneratedRegex(@"^(?<indent> *)```csharp\r?\n(?<code>.*?)^\k<indent>```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();
}
