using System.Text;

namespace Daybook.Core.Log;

/// <summary>
/// Decodes the stored type names of events. A journal has few, so events share them instead of keeping a string each for the collector to
/// move. Only ASCII names are shared. Safe for many threads.
/// </summary>
internal static class TypeNames
{
    private const int Kept = 1024;
    private static readonly string?[] s_recent = new string?[Kept];

    public static string Of(ReadOnlySpan<byte> utf8)
    {
        ref var place = ref s_recent[Crc32C.Compute(utf8) % Kept];
        return place is { } recent && Ascii.Equals(utf8, recent) ? recent : place = Encoding.UTF8.GetString(utf8);
    }
}
