using System.Globalization;

namespace Daybook;

/// <summary>The location of a committed event: a partition, and an offset in that partition's event log.</summary>
/// <remarks>
/// The offset identifies the log record that made the event visible to readers. In a partition that is a participant of a transaction, the
/// offset is that of the record that resolved the transaction.
/// </remarks>
/// <param name="Partition">The partition of the book that stores the event.</param>
/// <param name="Offset">The event's place in its partition's event log. Events that were committed together can share an offset.</param>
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
