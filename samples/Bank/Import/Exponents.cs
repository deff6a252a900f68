using System.Globalization;
using System.Text.RegularExpressions;

namespace Bank.Import;

/// <summary>Writes out the digits of numbers such as <c>1E+3</c>.</summary>
internal static partial class Exponents
{
    /// <summary>From here on, a spreadsheet shows a number with an exponent although nobody has asked for it, and drops digits.</summary>
    private const int LeastRounded = 11;

    /// <summary>The number in what Python's <c>str()</c> writes, such as <c>Decimal('9.768')</c>; null for any other text.</summary>
    public static string? OfPython(string text) =>
        text.StartsWith("Decimal('", StringComparison.Ordinal) && text.EndsWith("')", StringComparison.Ordinal)
        ? WrittenOut(text[9..^2], isExact: true)
        : null;

    /// <summary>The number without its exponent; the text itself if it has none, or may have lost digits.</summary>
    public static string WrittenOut(string number, bool isExact = false)
    {
        var match = Scientific().Match(number);
        if (!match.Success || !decimal.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var value))
            return number;
        var exponent = int.Parse(match.Groups["exponent"].Value, CultureInfo.InvariantCulture);
        var decimals = match.Groups["fraction"].Length - exponent;
        var isRounded = value.Scale < decimals || (!isExact && exponent >= LeastRounded && decimals < 0);
        return isRounded ? number : value.ToString(CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"^-?[0-9]+(\.(?<fraction>[0-9]+))?[eE](?<exponent>[+-]?[0-9]{1,4})$")]
    private static partial Regex Scientific();
}
