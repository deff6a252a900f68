using System.Globalization;
using System.Text;

namespace Daybook.Core.Log;

/// <summary>
/// The header that says which aggregates a command's result may come from, where the record's events do not. It has a hash of each name,
/// because the name of a claim is a value of the application.
/// </summary>
internal static class ResultSources
{
    public const string Header = "daybook.sources";

    private const int Digits = 16;

    public static ulong HashOf(ReadOnlySpan<byte> stream) => HeadKeys.Hash(stream, seed: 0);

    public static string TextOf(ReadOnlySpan<byte> stream) => HashOf(stream).ToString("x16", CultureInfo.InvariantCulture);

    public static string TextOf(IEnumerable<StreamId> streams) =>
        string.Concat(streams.Select(stream => TextOf(Encoding.UTF8.GetBytes(stream.Value))));

    /// <summary>Whether the value of the header has one of some hashes.</summary>
    public static bool HasAny(ReadOnlySpan<byte> header, HashSet<ulong> hashes)
    {
        for (; header.Length >= Digits; header = header[Digits..])
        {
            if (ulong.TryParse(header[..Digits], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hash)
                && hashes.Contains(hash))
                return true;
        }
        return false;
    }
}
