using System.Globalization;

namespace Daybook.Core.Features;

/// <summary>What is known about a place in which an old value was found.</summary>
internal enum CopyPlace
{
    /// <summary>An outcome or error that nothing links to the redacted aggregates.</summary>
    Unrelated,

    /// <summary>An outcome or error of a redacted aggregate.</summary>
    Message,

    /// <summary>A waiting command or a state of a redacted aggregate. The application acts on it.</summary>
    Data,
}

/// <summary>Tells certain copies of an old value from doubtful matches, in one place. The rules are in docs/operate/redaction.md.</summary>
/// <param name="isStrict">False to allow doubtful matches too.</param>
/// <param name="place">The place.</param>
/// <param name="sources">The values of other events that it may have been copied from. Enumerated only if there is a match.</param>
internal sealed class CopyCheck(bool isStrict, CopyPlace place, IEnumerable<KeptValue> sources)
{
    /// <summary>Allows every match. It is for data that nobody can read, and for fields that the request names.</summary>
    public static CopyCheck None { get; } = new(isStrict: false, CopyPlace.Unrelated, []);

    /// <summary>Whether the place was written by the command of a redacted event, so that no other command's equal value is its source.
    /// </summary>
    public bool IsOfRedactedCommand { get; init; }

    /// <summary>Whether it has refused a match.</summary>
    public bool HasDoubts { get; private set; }

    /// <summary>Whether the match at a range of a text may be replaced.</summary>
    public bool Allows(string text, Range match)
    {
        if (!isStrict || IsCertain(text, match.Start.Value, match.End.Value))
            return true;
        HasDoubts = true;
        return false;
    }

    private bool IsCertain(string text, int start, int end) =>
        !Continues(text, start, -1) && !Continues(text, end - 1, 1)
        && (place == CopyPlace.Message || (place == CopyPlace.Data && end - start == text.Length) || IsIdentifier(text[start..end]))
        && !sources.Any(source => MayBeFrom(source, text, start, end));

    /// <summary>A value that was recorded again to encrypt it is still needed by commands and states, but not by old outcomes.</summary>
    private bool MayBeFrom(KeptValue source, string text, int start, int end)
    {
        var length = source.Text.Length;
        if (length == end - start
            && ((IsOfRedactedCommand && !source.IsOfRedactedCommand) || (source.IsEncrypted && place == CopyPlace.Message)))
            return false;
        return length >= end - start
            && text.AsSpan(Math.Max(0, end - length)..Math.Min(text.Length, start + length))
                .Contains(source.Text, StringComparison.Ordinal);
    }

    /// <summary>A card number, token or email address. Unlike a name or a date, it means the same wherever it occurs.</summary>
    private static bool IsIdentifier(string value) =>
        value is { Length: >= OldValue.LongNumber } and not [_, _, _, _, '-', _, _, '-', ..]
        && (value.Any(each => char.IsWhiteSpace(each) || IsUnspaced(each))
            ? value.Count(char.IsAsciiDigit) >= OldValue.LongNumber
            : value.Any(each => char.IsAsciiDigit(each) || each == '@'));

    /// <summary>Whether a word or number continues past one end of a match, as in "12", "1/2", "jo.ann" and "o'brien".</summary>
    private static bool Continues(string text, int edge, int step)
    {
        var (own, next, beyond) = (text[edge], At(edge + step), At(edge + step + step));
        return next switch
        {
            '-' or '.' or '_' or '+' or '@' => char.IsLetterOrDigit(beyond),
            '\'' => step < 0 && char.IsLetter(beyond),
            '/' or ',' or ':' => char.IsDigit(own) && char.IsDigit(beyond),
            _ => char.IsLetterOrDigit(next) && IsUnspaced(own) == IsUnspaced(next),
        };

        char At(int index) => (uint)index < text.Length ? text[index] : ' ';
    }

    /// <summary>Scripts such as Chinese have no spaces between words.</summary>
    private static bool IsUnspaced(char letter) => char.GetUnicodeCategory(letter) == UnicodeCategory.OtherLetter;
}
