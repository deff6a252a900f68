using System.Text;

namespace Daybook.Core.Model;

/// <summary>The last member of a stored command, which names the shape in which it was written.
/// Layout in docs/reference/stored-types.md.</summary>
internal static class ShapeStamp
{
    /// <summary>Stands for the first shape that the book has recorded for the command. It is never stored.</summary>
    public const string First = "000000000000";

    private const int IdLength = 12;

    private static ReadOnlySpan<byte> Start => ",\"daybook.shape\":\""u8;

    private static ReadOnlySpan<byte> End => "\"}"u8;

    private static int Length => Start.Length + IdLength + End.Length;

    /// <summary>The id that a body names; null if it has no stamp.</summary>
    public static string? Of(ReadOnlySpan<byte> body) => body.Length > Length && body[^Length..].StartsWith(Start) && body.EndsWith(End)
        ? Encoding.ASCII.GetString(body[^(IdLength + End.Length)..^End.Length])
        : null;

    /// <summary>Stamps a body, unless the id is null or the body is not an object with members.</summary>
    public static byte[] Add(byte[] body, string? id) => id is not null && body is [(byte)'{', _, .., (byte)'}']
        ? [.. body.AsSpan(..^1), .. Start, .. Encoding.ASCII.GetBytes(id), .. End]
        : body;

    /// <summary>A body without its stamp, if it has one.</summary>
    public static byte[] Remove(ReadOnlySpan<byte> body) => Of(body) is null ? body.ToArray() : [.. body[..^Length], (byte)'}'];

    /// <summary>The body of a timer, ready to be sent. A timer without a stamp is older than the book's first record of shapes.</summary>
    public static byte[] OrFirst(byte[] body) => Of(body) is null ? Add(body, First) : body;
}
