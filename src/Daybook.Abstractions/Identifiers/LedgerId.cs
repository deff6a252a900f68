namespace Daybook;

/// <summary>The id that a ledger store assigned to a ledger. A store never reuses an id.</summary>
/// <param name="Value">The id, which is never negative.</param>
public readonly record struct LedgerId(long Value)
{
    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
