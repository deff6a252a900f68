using System.Globalization;
using System.Linq.Expressions;
using System.Text;

namespace Daybook.Projections.Queries;

/// <summary>Turns the ordinal tests of a text into patterns. A pattern lists the characters that .NET takes for the same, so the
/// server's rules of case do not matter.</summary>
internal static class TextPatterns
{
    private const int MaxLength = 200;

    /// <summary>The characters that have a case.</summary>
    private static readonly Lazy<string[]> s_cased = new(() =>
    [
        .. from code in Enumerable.Range(0, 0x1F000)
           where Rune.IsValid(code)
           let rune = new Rune(code)
           where Rune.GetUnicodeCategory(rune) <= UnicodeCategory.TitlecaseLetter || Rune.ToUpperInvariant(rune) != rune
               || Rune.ToLowerInvariant(rune) != rune
           select rune.ToString(),
    ]);

    /// <summary>Adds what a sink can do to the result of a method of <see cref="string"/>.</summary>
    public static QueryOperand Call(string name, QueryOperand[] parts, QueryOperand result)
    {
        if (parts is [{ Term: { } original }] && Conversion(name) is { } convert)
            return result with { Cased = (original, convert) };
        if (name is not ("Contains" or "StartsWith" or "EndsWith" or "Equals") || parts.Length > 3)
            return result;
        if (name != "Equals" && parts[1].Term is QueryTerm.Constant { Text: null })
            throw QueryComparison.Invalid($"the argument of {name} is null. Pass a text");
        var (text, value) = name == "Equals" && parts[0].Given is not null ? (parts[1], parts[0]) : (parts[0], parts[1]);
        var comparison = parts.Length == 3 ? parts[2].Given as StringComparison?
            : name is "Contains" or "Equals" || value.Given is char ? StringComparison.Ordinal : null;
        if (comparison is not (StringComparison.Ordinal or StringComparison.OrdinalIgnoreCase)
            || value.Term is not QueryTerm.Constant { Text: { Length: <= MaxLength } wanted } || value.Given is not (string or char)
            || (name == "Equals" && value.Given is char) || (text.Cased?.Text ?? text.Term) is not { } stored || text.Given is not null)
            return result;
        var places = Places(wanted, text.Cased?.Convert, comparison.Value);
        return result with
        {
            Condition = Array.Exists(places, characters => characters.Length == 0)
                ? QueryTerm.Of(ExpressionType.OrElse)
                : new QueryTerm.Pattern(stored, places, name is "StartsWith" or "Equals", name is "EndsWith" or "Equals"),
        };
    }

    private static Func<string, string>? Conversion(string name) => name switch
    {
        nameof(string.ToLowerInvariant) => CultureInfo.InvariantCulture.TextInfo.ToLower,
        nameof(string.ToUpperInvariant) => CultureInfo.InvariantCulture.TextInfo.ToUpper,
        nameof(string.ToLower) => CultureInfo.CurrentCulture.TextInfo.ToLower,
        nameof(string.ToUpper) => CultureInfo.CurrentCulture.TextInfo.ToUpper,
        _ => null,
    };

    /// <summary>.NET converts and compares each character by itself.</summary>
    private static string[][] Places(string wanted, Func<string, string>? convert, StringComparison comparison)
    {
        string[] characters = [.. wanted.EnumerateRunes().Select(rune => rune.ToString())];
        var candidates = convert is null && comparison == StringComparison.Ordinal ? [] : s_cased.Value;
        var alike = candidates.Union(characters).ToLookup(convert ?? (same => same), StringComparer.FromComparison(comparison));
        return Array.ConvertAll(characters, character => alike[character].ToArray());
    }
}
