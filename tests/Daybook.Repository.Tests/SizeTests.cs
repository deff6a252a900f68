using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

public sealed class SizeTests
{
    private const int MaxFileLines = 400;
    private const int MaxMethodLines = 70;
    private const int MaxLineLength = 140;
    private const int MaxStringLineLength = 180;
    private static readonly CSharpParseOptions s_parse = CSharpParseOptions.Default.WithLanguageVersion(LanguageVersion.Preview);

    [Fact]
    public void No_file_is_longer_than_400_lines()
    {
        Repository.ExpectNone(
            from file in Repository.Code
            let lines = Repository.Lines(file).Length
            where lines > MaxFileLines
            select $"{file}: {lines} lines",
            "Most files have 40 to 150 lines. Split these by responsibility, and name each part.");
    }

    [Fact]
    public void No_line_is_longer_than_140_characters_unless_it_ends_in_a_string()
    {
        Repository.ExpectNone(
            from file in Repository.Code
            let lines = Repository.Lines(file)
            where lines.Any(line => line.Length > MaxLineLength)
            let tree = CSharpSyntaxTree.ParseText(Repository.Read(file), s_parse)
            from line in lines.Index()
            where line.Item.Length > MaxLineLength && (line.Item.Length > MaxStringLineLength || !IsInString(tree, line.Index))
            select $"{file}:{line.Index + 1}: {line.Item.Length} characters",
            $"Wrap these lines. A string that cannot be cut may end at {MaxStringLineLength} characters.");
    }

    [Fact]
    public void No_method_is_longer_than_70_lines()
    {
        Repository.ExpectNone(
            from file in Repository.Code
            where Repository.Lines(file).Length > MaxMethodLines
            from member in LongMembers(file, Repository.Read(file), MaxMethodLines)
            select member,
            "Most methods have 10 to 30 lines. Extract the steps of these into named methods.");
    }

    [Fact]
    public void The_measure_of_methods_sees_a_long_one_in_every_disguise()
    {
        var body = string.Concat(Enumerable.Repeat("x++;\n", 10));
        var code = $"class C {{ int x; C() {{\n{body}}} int P {{ get {{\n{body}return x; }} }} void M() {{ void L() {{\n{body}}} }} void " +
            $"Short() {{ x++; }} }}";

        var found = LongMembers("C.cs", code, limit: 9).ToList();

        Assert.Equal(["C", "get", "L", "M"], found.Select(f => f.Split(' ')[1]).Order(StringComparer.OrdinalIgnoreCase));
    }

    /// <summary>Whether the limit cuts through a string.</summary>
    private static bool IsInString(SyntaxTree tree, int line) =>
        tree.GetRoot().FindToken(tree.GetText().Lines[line].Start + MaxLineLength) is var token
        && (token is { Value: string, Parent: LiteralExpressionSyntax } || token.Parent is InterpolatedStringTextSyntax
            || token.Parent!.Ancestors().Any(node => node is InterpolationSyntax));

    private static IEnumerable<string> LongMembers(string file, string code, int limit) =>
        from node in CSharpSyntaxTree.ParseText(code, s_parse).GetRoot()
            .DescendantNodes()
        let name = NameOf(node)
        where name is not null
        let span = node.GetLocation().GetLineSpan()
        let lines = span.EndLinePosition.Line - span.StartLinePosition.Line + 1
        where lines > limit
        select $"{file}:{span.StartLinePosition.Line + 1} {name} {lines} lines";

    private static string? NameOf(SyntaxNode node) => node switch
    {
        MethodDeclarationSyntax method => method.Identifier.Text,
        ConstructorDeclarationSyntax constructor => constructor.Identifier.Text,
        LocalFunctionStatementSyntax local => local.Identifier.Text,
        AccessorDeclarationSyntax accessor => accessor.Keyword.Text,
        OperatorDeclarationSyntax op => op.OperatorToken.Text,
        _ => null,
    };
}
