using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests;

/// <summary>Any process can stall for seconds on a busy machine, so a test that needs something to be fast fails by chance.</summary>
public sealed partial class WallTimeTests
{
    [Fact]
    public void No_test_bounds_wall_time_from_above()
    {
        Repository.ExpectNone(
            Repository.Files("tests", ".cs").SelectMany(file => Findings(Repository.Read(file)).Select(finding => $"{file}:{finding}")),
            "Assert the cause or the order instead, inject the time, or wait with Wait.Limit, which only a hang reaches.");
    }

    [Theory]
    [InlineData("Assert.InRange(Stopwatch.GetElapsedTime(start), TimeSpan.Zero, limit);")]
    [InlineData("Assert.InRange(TimeProvider.System.GetElapsedTime(start).TotalSeconds, 0, 20);")]
    [InlineData("var took = Stopwatch.GetElapsedTime(start); Assert.InRange(took, TimeSpan.Zero, limit);")]
    [InlineData("Assert.True(watch.ElapsedMilliseconds < 500);")]
    [InlineData("Assert.True(limit >= DateTime.UtcNow - start);")]
    [InlineData("Assert.False(watch.Elapsed > limit);")]
    [InlineData("await call.WaitAsync(TimeSpan.FromSeconds(5));")]
    [InlineData("await Wait.UntilAsync(IsDone, what, atMost: TimeSpan.FromMilliseconds(1_500));")]
    public void Seeded_upper_bound_is_found(string code) => Assert.Single(Findings(code));

    [Theory]
    [InlineData("Assert.True(Stopwatch.GetElapsedTime(start) >= delay);")]
    [InlineData("Assert.InRange(manualTime.GetElapsedTime(start), TimeSpan.Zero, limit);")]
    [InlineData("while (watch.Elapsed < soak) Assert.True(count < 5);")]
    [InlineData("await call.WaitAsync(TimeSpan.FromSeconds(60));")]
    [InlineData("await call.WaitAsync(TimeSpan.FromSeconds(5), cluster.Time);")]
    public void Lower_bound_injected_time_and_long_limit_are_allowed(string code) => Assert.Empty(Findings(code));

    private static IEnumerable<string> Findings(string code)
    {
        if (!WallTime().IsMatch(code) && !LiteralSpan().IsMatch(code))
            return [];
        var nodes = CSharpSyntaxTree.ParseText(code).GetRoot().DescendantNodes().ToList();
        var measured = nodes.OfType<VariableDeclaratorSyntax>().Where(variable => WallTime().IsMatch($"{variable.Initializer}"))
            .Select(variable => variable.Identifier.Text).ToHashSet();
        return from call in nodes.OfType<InvocationExpressionSyntax>()
               where IsShortWait(call) || BoundedBy(call).Any(IsMeasured)
               select $"{call.GetLocation().GetLineSpan().StartLinePosition.Line + 1}: {call}";

        bool IsMeasured(ExpressionSyntax value) => WallTime().IsMatch($"{value}")
            || value.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>().Any(name => measured.Contains(name.Identifier.Text));
    }

    /// <summary>The values that an assertion bounds from above.</summary>
    private static IEnumerable<ExpressionSyntax> BoundedBy(InvocationExpressionSyntax call) =>
        ($"{call.Expression}", call.ArgumentList.Arguments.FirstOrDefault()?.Expression) switch
        {
            ("Assert.InRange", { } actual) => [actual],
            ("Assert.True", { } condition) => Comparisons(condition).Select(comparison => comparison.Smaller),
            ("Assert.False", { } condition) => Comparisons(condition).Select(comparison => comparison.Greater),
            _ => [],
        };

    private static IEnumerable<(ExpressionSyntax Smaller, ExpressionSyntax Greater)> Comparisons(SyntaxNode condition) =>
        from binary in condition.DescendantNodesAndSelf().OfType<BinaryExpressionSyntax>()
        where binary.OperatorToken.Text is "<" or "<=" or ">" or ">="
        select binary.OperatorToken.Text[0] == '<' ? (binary.Left, binary.Right) : (binary.Right, binary.Left);

    /// <summary>A wait whose last argument is a limit below a minute; an injected clock would come after it.</summary>
    private static bool IsShortWait(InvocationExpressionSyntax call) =>
        call.Expression is MemberAccessExpressionSyntax { Name.Identifier.Text: "WaitAsync" or "UntilAsync" or "Wait" }
        && LiteralSpan().Match($"{call.ArgumentList.Arguments.LastOrDefault()?.Expression}") is { Success: true, Index: 0 } span
        && double.Parse(span.Groups["count"].Value.Replace("_", "", StringComparison.Ordinal), CultureInfo.InvariantCulture)
            < (span.Groups["unit"].Value == "Seconds" ? 60 : 60_000);

    [GeneratedRegex(@"\b(Stopwatch|TimeProvider\.System)\.GetElapsedTime\(|\.Elapsed(Milliseconds|Ticks)?\b|\bDateTime(Offset)?\.(Utc)?Now - ")]
    private static partial Regex WallTime();

    [GeneratedRegex(@"TimeSpan\.From(?<unit>Seconds|Milliseconds)\((?<count>[\d_.]+)\)")]
    private static partial Regex LiteralSpan();
}
