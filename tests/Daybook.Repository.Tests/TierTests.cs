using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

/// <summary>The quick tier must run on a machine without servers.</summary>
public sealed class TierTests
{
    private const string Skip = "typeof(MissingToolException)";

    [Fact]
    public void Tests_that_need_a_server_are_not_in_the_quick_tier() => Repository.ExpectNone(
        from file in Repository.Files("tests", ".cs")
        let code = Repository.Read(file)
        where code.Contains(Skip, StringComparison.Ordinal)
        from test in Unmarked(code)
        select $"{file}: {test}",
        "Mark these tests, or their classes, [Integration] or [Soak].");

    [Fact]
    public void The_search_finds_a_test_without_a_tier() => Assert.Equal(["B"], Unmarked($$"""
        class One { [SkippableFact({{Skip}}), Soak] void A() { } [SkippableFact({{Skip}})] void B() { } [Fact] void C() { } }
        [Integration] class Other { [SkippableFact({{Skip}})] void D() { } }
        """));

    /// <summary>Abstract classes are left out: each derived class decides whether it uses a server.</summary>
    private static IEnumerable<string> Unmarked(string code) =>
        from type in CSharpSyntaxTree.ParseText(code).GetRoot().DescendantNodes().OfType<ClassDeclarationSyntax>()
        where !type.Modifiers.Any(SyntaxKind.AbstractKeyword) && !HasTier(type)
        from method in type.Members.OfType<MethodDeclarationSyntax>()
        where method.AttributeLists.ToString().Contains(Skip, StringComparison.Ordinal) && !HasTier(method)
        select method.Identifier.Text;

    private static bool HasTier(MemberDeclarationSyntax member) =>
        member.AttributeLists.SelectMany(list => list.Attributes).Any(attribute => attribute.Name.ToString() is "Integration" or "Soak");
}
