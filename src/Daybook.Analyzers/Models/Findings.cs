using System.Globalization;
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

    /// <summary>Reports a mark that has no effect, in the build and when the book opens.</summary>
    public void Warn(ISymbol symbol, string text, bool unlessReflected = false)
    {
        Problems.Add(Diagnostic.Create(Rules.Ineffective, symbol.Locations.FirstOrDefault(location => location.IsInSource), text));
        WarnAtStart(text, unlessReflected);
    }

    public void WarnAtStart(string text, bool unlessReflected = false) =>
        Write($"model.Warn({SymbolDisplay.FormatLiteral(text, quote: true)}{(unlessReflected ? ", unlessReflected: true" : "")});");

    /// <summary>Writes the code for a mark that is not direct. What would refuse it becomes a warning.</summary>
    /// <returns>Null if the mark cannot be used.</returns>
    public string? Leniently(ISymbol symbol, string attribute, Func<string?> write)
    {
        var before = Problems.Count;
        var code = write();
        if (Problems.Count == before)
            return code;
        var why = Problems[before].GetMessage(CultureInfo.InvariantCulture);
        Problems.RemoveRange(before, Problems.Count - before);
        Warn(symbol, $"[{attribute}] on '{Named(symbol)}' has no effect. {why}.");
        return null;
    }

    private static string Named(ISymbol symbol) =>
        symbol is ITypeSymbol type ? Symbols.NameOf(type) : $"{Symbols.NameOf(symbol.ContainingType)}.{symbol.Name}";
}
