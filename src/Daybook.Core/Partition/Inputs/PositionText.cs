using System.Globalization;

namespace Daybook.Core.Partition;

/// <summary>Reads positions as they are shown to people: <c>2@57</c>.</summary>
internal static class PositionText
{
    public static bool TryRead(string text, out Position position)
    {
        var (partition, offset) = (0, 0L);
        var isPosition = text.Split('@') is [var first, var second]
            && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out partition)
            && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out offset);
        position = new Position(new PartitionId(partition), new JournalOffset(offset));
        return isPosition;
    }
}
