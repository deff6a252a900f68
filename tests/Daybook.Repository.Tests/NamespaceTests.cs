using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

/// <summary>A reader who copies the blocks of a page from the top has every <c>using</c> by the block that needs it. Only those that the
/// .NET SDK adds to a new project are taken for granted.</summary>
[Integration]
public sealed class NamespaceTests
{
    private static readonly string[] s_ofEveryProject =
        ["System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Threading", "System.Threading.Tasks"];

    private static readonly string[] s_ofWebProjects =
        ["Microsoft.AspNetCore.Builder", "Microsoft.Extensions.DependencyInjection", "Microsoft.Extensions.Hosting"];

    [Fact]
    public void Blocks_name_their_namespaces() => Repository.ExpectNone(
        PageCode.Pages.SelectMany(page => Missing([.. PageCode.Blocks(page)]).Select(missing => $"{page}, {missing}")),
        "Add these directives to the blocks. If a later block has one, move it up.");

    [Theory]
    [InlineData("block 1: using Daybook;", "var builder = new DaybookBuilder();", "using Daybook;")]
    [InlineData("block 2: using Daybook.Embedded;", "using Daybook; var b = new DaybookBuilder();", "b.UseEmbedded(\"a\");",
        "using Daybook.Embedded;")]
    [InlineData("block 1: using Daybook;", "[EventType(\"a\")] record A;", "using Daybook; var a = new A();")]
    [InlineData("block 1: using Microsoft.Extensions.DependencyInjection;", "var services = new ServiceCollection();")]
    public void Seeded_missing_directive_is_found(string expected, params string[] blocks) => Assert.Equal([expected], Missing(blocks));

    private static IEnumerable<string> Missing(string[] blocks)
    {
        var units = Array.ConvertAll(blocks, block => PageCode.Parse(block).GetCompilationUnitRoot());
        var compilation = PageCode.Compile(PageCode.Program(blocks).ToFullString(), []);
        var model = compilation.GetSemanticModel(compilation.SyntaxTrees.Last());
        var numbers = units.SelectMany((unit, number) => unit.Members.Select(member => (member, number)))
            .OrderBy(each => each.member is not GlobalStatementSyntax).Select(each => each.number);
        var isWeb = blocks.Any(block => block.Contains("WebApplication", StringComparison.Ordinal));
        return from each in model.SyntaxTree.GetCompilationUnitRoot().Members.Zip(numbers)
               from name in each.First.DescendantNodes().OfType<SimpleNameSyntax>()
               let space = ImportedFor(name, model)
               where space is not null && !s_ofEveryProject.Contains(space) && !(isWeb && s_ofWebProjects.Contains(space))
               where !units.Take(each.Second + 1).SelectMany(unit => unit.Usings).Any(directive => $"{directive.Name}" == space)
               orderby each.Second
               group each.Second by space into needed
               select $"block {needed.First() + 1}: using {needed.Key};";
    }

    /// <summary>The namespace that must be imported for a name; null for one that is qualified, or declared by the page.</summary>
    private static string? ImportedFor(SimpleNameSyntax name, SemanticModel model)
    {
        var isQualified = (name.Parent as QualifiedNameSyntax)?.Right == name
            || (name.Parent as MemberAccessExpressionSyntax)?.Name == name;
        var type = name.IsVar || model.GetAliasInfo(name) is not null ? null : model.GetSymbolInfo(name).Symbol switch
        {
            IMethodSymbol { MethodKind: MethodKind.ReducedExtension } extension => extension.ContainingType,
            { ContainingType: { IsExtension: true } block } => block.ContainingType,
            IMethodSymbol { MethodKind: MethodKind.Constructor } attribute when !isQualified => attribute.ContainingType,
            INamedTypeSymbol named when !isQualified => named,
            _ => null,
        };
        return type is { ContainingType: null, DeclaringSyntaxReferences: [] } ? type.ContainingNamespace.ToDisplayString() : null;
    }
}
