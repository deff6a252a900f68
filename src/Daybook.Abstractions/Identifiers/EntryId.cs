namespace Daybook;

/// <summary>The number of an entry in its ledger. Entries are numbered consecutively from 0.</summary>
/// <param name="Value">The entry's zero-based position in its ledger, or -1 for no entry.</param>
public readonly record struct EntryId(long Value) : IComparable<EntryId>
{
    /// <summary>The value -1, which means no entry. An empty ledger reports it as its last entry id.</summary>
    public static EntryId None => new(-1);

    /// <summary>The id of the next entry in the ledger: this id plus one.</summary>
    public EntryId Next => new(Value + 1);

    /// <summary>Orders by position in the ledger.</summary>
    public int CompareTo(EntryId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Whether the left entry id is less than the right one.</summary>
    public static bool operator <(EntryId left, EntryId right) => left.Value < right.Value;

    /// <summary>Whether the left entry id is greater than the right one.</summary>
    public static bool operator >(EntryId left, EntryId right) => left.Value > right.Value;

    /// <summary>Whether the left entry id is less than or equal to the right one.</summary>
    public static bool operator <=(EntryId left, EntryId right) => left.Value <= right.Value;

    /// <summary>Whether the left entry id is greater than or equal to the right one.</summary>
    public static bool operator >=(EntryId left, EntryId right) => left.Value >= right.Value;
}
