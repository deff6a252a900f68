using System.Text.RegularExpressions;

namespace Bank.Amounts;

/// <summary>Finds mistyped currencies in requests, such as <c>usd</c> or <c>USD EUR</c>, which would be new commodities.</summary>
internal static partial class CurrencySpelling
{
    /// <summary>The usual code for prices in pence, which is not a mistyped <c>GBP</c>.</summary>
    private const string Pence = "GBp";

    /// <summary>Returns what to write instead; null for a currency or a commodity.</summary>
    public static string? ProblemOf(Currency currency)
    {
        if (MinorUnits.Of(currency) is not null || currency.Code == Pence)
            return null;
        string[] codes = [.. Word().Matches(currency.Code).Select(word => word.Value.ToUpperInvariant())];
        return codes.Length > 0 && codes.All(MinorUnits.All.ContainsKey)
            ? $"'{currency}' is not a currency; write {string.Join(" or ", codes)}"
            : null;
    }

    [GeneratedRegex(@"[\p{L}\p{N}]+")]
    private static partial Regex Word();
}
