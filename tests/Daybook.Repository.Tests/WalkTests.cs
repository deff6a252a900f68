using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>Generic code makes new types and methods without end, so a set of visited members does not bound a walk over them.</summary>
public sealed partial class WalkTests
{
    private static readonly string[] s_finite =
    [
        "DescribedBodies.cs", "RoundTripVisit.cs", "RuntimeTypeCheck.cs", // only the JSON contracts of stored members
        "DeserializedValues.cs", // only definitions, within the bounds of its digest
        "ConstantArguments.cs", // only definitions of methods, up to its own limit
        "ValueFlow.cs", // only the methods of one type
    ];

    [Fact]
    public void Walks_over_types_and_code_have_a_budget() => Repository.ExpectNone(
        Repository.Files("src", ".cs").Where(file => !s_finite.Contains(Path.GetFileName(file)) && IsUnbounded(Repository.Read(file))),
        "Use VisitedMembers or a WalkBudget, and give a safe answer when it is exceeded.");

    [Theory]
    [InlineData("private readonly HashSet<MethodBase> _seen = [];")]
    [InlineData("bool IsPlain(Type type, HashSet<Type> visited)")]
    [InlineData("var open = new Stack<Type>([type]);")]
    public void Seeded_walk_is_found(string code) => Assert.True(IsUnbounded(code));

    private static bool IsUnbounded(string code) => Walk().IsMatch(code) && !Budget().IsMatch(code);

    [GeneratedRegex(@"(Stack|Queue)<\(?(Type|Method\w+|MemberInfo)\b|HashSet<\(?(Type|Method\w+|MemberInfo)\b[^>]*> _?(seen|visited|outer|within)\b")]
    private static partial Regex Walk();

    [GeneratedRegex("VisitedMembers|WalkBudget")]
    private static partial Regex Budget();
}
