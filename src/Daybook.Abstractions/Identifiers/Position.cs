using System.Globalization;

namespace Daybook;

/// <summary>A place in the book: a partition and the journal record in it that made an event visible.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The record. For a participant of a transaction, the record that resolved it.</param>
public readonly record struct Position(PartitionId Partition, JournalOffset Offset)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Partition}@{Offset}";

    /// <summary>Reads a position as <see cref="ToString"/> writes it: <c>2@57</c>.</summary>
    internal static bool TryParse(string text, out Position position)
    {
        var (partition, offset) = (0, 0L);
        var isPosition = text.Split('@') is [var first, var second]
            && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out partition)
            && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out offset);
        position = new Position(new PartitionId(partition), new JournalOffset(offset));
        return isPosition;
    }
}
