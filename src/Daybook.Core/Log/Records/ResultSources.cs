using System.Globalization;
using System.Text;
using Daybook.Coordination;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// The header that says which aggregates a command's result or rejection may come from, where the record does not. It has a hash of each
/// name, because the name of a claim is a value of the application.
/// </summary>
internal static class ResultSources
{
    public const string Header = "daybook.sources";

    private const int Digits = 16;

    /// <summary>Daybook 0.6.0 would show the header to the application.</summary>
    public static bool AreAllowedIn(JournalManifest manifest) => manifest.Level >= BookLevels.V07;

    public static ulong HashOf(ReadOnlySpan<byte> stream) => HeadKeys.Hash(stream, seed: 0);

    public static string TextOf(ReadOnlySpan<byte> stream) => HashOf(stream).ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>It runs for each such command, so it allocates only its result.</summary>
    public static string TextOf(ReadOnlySpan<Target> targets) => string.Create(Digits * targets.Length, targets, static (text, all) =>
    {
        Span<byte> name = stackalloc byte[Encoding.UTF8.GetMaxByteCount(StreamId.MaxLength)];
        for (var i = 0; i < all.Length; i++)
        {
            var hash = HashOf(name[..Encoding.UTF8.GetBytes(all[i].Stream.Value, name)]);
            _ = hash.TryFormat(text[(Digits * i)..], out _, "x16", CultureInfo.InvariantCulture);
        }
    });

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
