using System.Buffers.Binary;

namespace Daybook.Core.Log;

/// <summary>A record that a re-partitioning writes in place of truncated events. Its time is 0, which is no event's time. Its command id
/// holds a time that none of those events is dated after. Layout in docs/internals/journal-format.md.</summary>
internal static class Placeholder
{
    private const int LatestAt = 8;

    /// <param name="latest">That time in UTC ticks; null if it is unknown.</param>
    public static CommandHeader HeaderOf(long? latest)
    {
        Span<byte> id = stackalloc byte[16];
        id.Fill(byte.MaxValue);
        BinaryPrimitives.WriteInt64BigEndian(id[LatestAt..], latest ?? -1);
        return new(new CommandId(new Guid(id)), 0, CommandOptions.None, 0);
    }

    public static bool Is(StreamSlice slice) => slice.HasExpired && slice.Metadata.Time.UtcTicks == 0;

    /// <returns>Null if it is unknown.</returns>
    public static long? LatestOf(StreamSlice placeholder) =>
        BinaryPrimitives.ReadInt64BigEndian(placeholder.Metadata.CommandId.Value.ToByteArray().AsSpan(LatestAt)) is > 0 and var latest
            ? latest
            : null;
}
