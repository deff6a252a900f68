using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Daybook.Projections.Queries;

/// <summary>
/// What a cursor keeps of a long text. If the page's last document still has the text, a hash recognizes it. Otherwise a bound between
/// that document and the next one takes its place. If the two texts start alike for long, that part is left out of the bound, and any
/// document that starts the same way supplies it.
/// </summary>
/// <param name="Start">The bound; or its first characters, if a part is left out.</param>
/// <param name="Hash">The hash of the whole text.</param>
/// <param name="Shared">How many characters from the start must come from a document; 0 for none.</param>
/// <param name="SharedHash">Their hash.</param>
/// <param name="Rest">What follows them in the bound.</param>
internal sealed record ShortText(string Start, ulong Hash, int Shared, ulong SharedHash, string Rest)
{
    /// <summary>The length up to which a cursor holds a value as it is.</summary>
    public const int MaxWhole = 100;

    public const string Greatest = "\U0010FFFF";

    private const int StartLength = 48;
    private const int Margin = 24;

    /// <param name="text">The value of the page's last document.</param>
    /// <param name="common">How many characters it shares with the next document's value; 0 if an earlier sort key separates them.</param>
    /// <param name="isDescending">The direction of the sort key.</param>
    public static ShortText Of(string text, int common, bool isDescending)
    {
        var end = Boundary(text, Math.Max(common + Margin, StartLength));
        var bound = text[..end] + (end < text.Length && !isDescending ? Greatest : "");
        if (end <= MaxWhole)
            return new(bound, HashOf(text), 0, 0, "");
        var shared = Boundary(text, common - Margin);
        return new(text[..Boundary(text, StartLength)], HashOf(text), shared, HashOf(text[..shared]), bound[shared..]);
    }

    /// <summary>PostgreSQL reports U+0000 in a sort value as U+0001.</summary>
    public static string? Folded(string? text) => text?.Replace('\0', '\u0001');

    /// <summary>The text itself or the bound, with the help of a document's value; null if that value does not help.</summary>
    public string? RestoredFrom(string? value) =>
        value is not null && HashOf(value) == Hash ? value
        : Shared == 0 ? Start
        : value?.Length >= Shared && HashOf(value[..Shared]) == SharedHash ? value[..Shared] + Rest
        : null;

    /// <summary>Never splits a surrogate pair.</summary>
    private static int Boundary(string text, int at) => at >= text.Length ? text.Length : char.IsLowSurrogate(text[at]) ? at + 1 : at;

    private static ulong HashOf(string text) =>
        BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(Folded(text)!)));
}
