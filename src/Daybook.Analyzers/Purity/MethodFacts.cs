using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Purity;

/// <summary>What is known of one method of the compilation.</summary>
/// <param name="role">The method as a subject of a message; null when it is neither handler nor fold.</param>
internal sealed class MethodFacts(string? role)
{
    public string? Role { get; } = role;

    /// <summary>What makes it impure; empty for handlers and folds, which are reported directly.</summary>
    public ConcurrentQueue<Impurity> Impurities { get; } = new();

    /// <summary>The methods that it calls and that have code here, and the members whose initializers it depends on.</summary>
    public ConcurrentQueue<ISymbol> Calls { get; } = new();
}
