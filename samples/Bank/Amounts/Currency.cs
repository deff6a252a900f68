using System.Text.Json.Serialization;

namespace Bank.Amounts;

/// <summary>The unit of an amount: a currency code, a symbol, or any commodity of a journal, such as <c>EUR</c>, <c>$</c> or
/// <c>VMMXX</c>.</summary>
/// <param name="Code">Compared ordinally. It is validated where it enters the bank, not here, so every stored code can be read.</param>
[JsonConverter(typeof(CurrencyConverter))]
public readonly record struct Currency(string Code) : IComparable<Currency>
{
    /// <inheritdoc/>
    public int CompareTo(Currency other) => string.CompareOrdinal(Code, other.Code);

    /// <inheritdoc/>
    public override string ToString() => Code;

    /// <summary>Orders by code.</summary>
    public static bool operator <(Currency left, Currency right) => left.CompareTo(right) < 0;

    /// <summary>Orders by code.</summary>
    public static bool operator >(Currency left, Currency right) => left.CompareTo(right) > 0;

    /// <summary>Orders by code.</summary>
    public static bool operator <=(Currency left, Currency right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by code.</summary>
    public static bool operator >=(Currency left, Currency right) => left.CompareTo(right) >= 0;

    private sealed class CurrencyConverter : TextValueConverter<Currency>
    {
        protected override Currency Parse(string text) => new(text);

        protected override string TextOf(Currency value) => value.Code;
    }
}
