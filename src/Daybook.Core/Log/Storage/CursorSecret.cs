using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Daybook.Core.Log;

/// <summary>The key of a book's query cursors, as it is stored. Copies carry it, so cursors outlive a restore or a move.</summary>
internal static class CursorSecret
{
    private const string Name = "cursor-key";
    private const int Format = 1;
    private const int KeyBytes = 32;

    private static readonly FeatureRecord s_record = new(Name);

    /// <summary>Reads the key, and makes one if there is none. The book must be at level 0.7.0.</summary>
    /// <exception cref="DaybookException">The record is damaged, or the coordinator has failed.</exception>
    public static async ValueTask<byte[]> EstablishAsync(StoredBook book, CancellationToken cancellationToken)
    {
        JsonNode? stored = null;
        await s_record.ChangeAsync(book, found => stored = found ?? New(), cancellationToken).ConfigureAwait(false);
        return stored is JsonObject record && $"{record["format"]}" == $"{Format}"
            && $"{record["key"]}" is { Length: 2 * KeyBytes } key && key.All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(key)
            : throw new DaybookException(ErrorCode.Corrupted,
                $"The coordination record '{BookKeys.Features}/{Name}' is damaged. Delete it, and restart the book's processes.");
    }

    private static JsonObject New() => new() { ["format"] = Format, ["key"] = RandomNumberGenerator.GetHexString(2 * KeyBytes) };
}
