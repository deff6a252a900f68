using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers.Purity;

/// <summary>What is known of one method of the compilation.</summary>
/// <param name="role">The method as a subject of a message; null when it is neither handler nor fold.</param>
/// <param name="isFold">Whether it folds events into a state.</param>
internal sealed class MethodFacts(string? role, bool isFold = false)
{
    public string? Role { get; } = role;

    public bool IsFold { get; } = isFold;

    /// <summary>For a field or property: whether code assigns it, so that its initial value may never be used.</summary>
    public bool IsAssigned { get; set; }

    /// <summary>For a field or property: what gives each new object another initial value.</summary>
    public ConcurrentQueue<Impurity> InitialValues { get; } = new();

    /// <summary>What makes it impure; empty for handlers and folds, which are reported directly.</summary>
    public ConcurrentQueue<Impurity> Impurities { get; } = new();

    /// <summary>The methods that it calls and that have code here, and the members whose initializers it depends on.</summary>
    public ConcurrentQueue<ISymbol> Calls { get; } = new();
}
