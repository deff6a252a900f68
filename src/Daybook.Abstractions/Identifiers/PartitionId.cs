namespace Daybook;

/// <summary>Identifies one of a book's partitions, numbered from 0. Streams are assigned to a fixed number of partitions by hash.</summary>
/// <param name="Value">The partition's number, from 0.</param>
public readonly record struct PartitionId(int Value) : IComparable<PartitionId>
{
    /// <summary>Compares two partitions by number. Transactions lock partitions in this order.</summary>
    public int CompareTo(PartitionId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(System.Globalization.CultureInfo.InvariantCulture);

    /// <summary>Whether the left partition number is less than the right one.</summary>
    public static bool operator <(PartitionId left, PartitionId right) => left.Value < right.Value;

    /// <summary>Whether the left partition number is greater than the right one.</summary>
    public static bool operator >(PartitionId left, PartitionId right) => left.Value > right.Value;

    /// <summary>Whether the left partition number is less than or equal to the right one.</summary>
    public static bool operator <=(PartitionId left, PartitionId right) => left.Value <= right.Value;

    /// <summary>Whether the left partition number is greater than or equal to the right one.</summary>
    public static bool operator >=(PartitionId left, PartitionId right) => left.Value >= right.Value;
}
