using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Analyzers.Models;

/// <summary>What is wrong with a model, and the code that registers the rest of it.</summary>
internal sealed class Findings
{
    private readonly HashSet<string> _lines = [];

    /// <summary>The statements of the registration, in order.</summary>
    public List<string> Code { get; } = [];

    public List<Diagnostic> Problems { get; } = [];

    /// <summary>Adds a statement, once.</summary>
    public void Write(string line)
    {
        if (_lines.Add(line))
            Code.Add(line);
    }

    /// <summary>Notes what cannot be registered.</summary>
    /// <param name="symbol">What is wrong.</param>
    /// <param name="why">The reason and the cure.</param>
    public void Refuse(ISymbol symbol, string why) => Problems.Add(Diagnostic.Create(
        Rules.Unusable, symbol.Locations.FirstOrDefault(location => location.IsInSource) ?? Location.None, Named(symbol), why));

    /// <summary>Has the book log a finding when it opens, or refuse to open.</summary>
    public void ReportAtStart(string text, bool refuses) =>
        Write($"model.{(refuses ? "Refuse" : "Warn")}({SymbolDisplay.FormatLiteral(text, quote: true)});");

    private static string Named(ISymbol symbol) =>
        symbol is ITypeSymbol type ? Symbols.NameOf(type) : $"{Symbols.NameOf(symbol.ContainingType)}.{symbol.Name}";
}
