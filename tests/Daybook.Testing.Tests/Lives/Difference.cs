namespace Daybook.Testing.Tests.Lives;

/// <summary>One thing in which a book and its model differ.</summary>
/// <param name="Subject">The kind of thing, such as "account".</param>
/// <param name="Name">Which one.</param>
/// <param name="Expected">What the model has.</param>
/// <param name="Found">What the book has.</param>
internal sealed record Difference(string Subject, string Name, object? Expected, object? Found)
{
    public override string ToString() => $"{Subject} {Name}: the model has '{Expected}', the book has '{Found}'";
}

/// <summary>Ends a life whose book differs from its model.</summary>
internal sealed class DifferenceException(IReadOnlyList<Difference> differences) : Exception(string.Join('\n', differences.Take(12)))
{
    public string Subject => differences[0].Subject;
}
