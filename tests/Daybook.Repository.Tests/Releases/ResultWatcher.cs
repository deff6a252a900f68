using System.Diagnostics.CodeAnalysis;
using Daybook.Repository.Tests.Examples;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests.Releases;

/// <summary>
/// Makes a program give <see cref="ExampleResults"/> what its top-level statements print and await. Lambdas and types are left alone,
/// because the engine decides how often and in which order they run.
/// </summary>
internal sealed class ResultWatcher : CSharpSyntaxRewriter
{
    private const string Results = $"global::Daybook.Repository.Tests.Examples.{nameof(ExampleResults)}";

    internal static ExampleProgram Watched(ExampleProgram program) =>
        new(new ResultWatcher().Visit(PageCode.Parse(program.Code).GetRoot()).ToFullString());

    [return: NotNullIfNotNull(nameof(node))]
    public override SyntaxNode? Visit(SyntaxNode? node) =>
        node is BaseTypeDeclarationSyntax or AnonymousFunctionExpressionSyntax ? node : base.Visit(node);

    public override SyntaxNode? VisitMemberAccessExpression(MemberAccessExpressionSyntax node) => node.ToString() switch
    {
        "Console.WriteLine" => SyntaxFactory.ParseExpression($"{Results}.{nameof(ExampleResults.Print)}").WithTriviaFrom(node),
        "Console.Out.WriteLineAsync" =>
            SyntaxFactory.ParseExpression($"{Results}.{nameof(ExampleResults.PrintAsync)}").WithTriviaFrom(node),
        _ => base.VisitMemberAccessExpression(node),
    };

    public override SyntaxNode? VisitAwaitExpression(AwaitExpressionSyntax node)
    {
        var call = node.Expression is InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax method }
            ? method.Name.Identifier.Text : "await";
        return node.WithExpression(SyntaxFactory.ParseExpression(
            $"{Results}.{nameof(ExampleResults.Watch)}(\"{call}\", {Visit(node.Expression)})").WithTriviaFrom(node.Expression));
    }
}
