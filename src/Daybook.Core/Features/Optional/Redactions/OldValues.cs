using System.Buffers;
using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>Which old values are matched in a place. A <see cref="CopyCheck"/> then decides whether a match is replaced.</summary>
internal enum Reach
{
    /// <summary>Values of at least 12 characters that are not a single word.</summary>
    Distinctive,

    /// <summary>All long values.</summary>
    Long,

    /// <summary>Short values too, in members of the same name.</summary>
    All,
}

/// <summary>Recognizes replaced values where they were copied to, even when the events no longer have them.</summary>
/// <param name="Salt">Makes the hashes useless once the order is deleted.</param>
/// <param name="Values">The values, longest first.</param>
internal sealed record OldValues(Guid Salt, IReadOnlyList<OldValue> Values)
{
    private static readonly SearchValues<char> s_letters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    private IEnumerable<OldValue> Long => Values.Where(value => value.IsLong);

    /// <param name="salt">A random value.</param>
    /// <param name="replaced">The values, each with the JSON that replaces it.</param>
    public static OldValues Of(Guid salt, IEnumerable<(JsonToken Token, string Replacement)> replaced) => new(salt,
    [
        .. replaced.Where(each => each.Token is { Token: JsonTokenType.String or JsonTokenType.Number, Text.Length: > 0 })
            .Select(each => OldValue.Of(salt, each.Token, each.Replacement)).Distinct().OrderByDescending(value => value.Length),
    ]);

    /// <summary>Whether a text contains a long value.</summary>
    public bool AreIn(string? text) => text is not null && Long.Any(value => value.IndexIn(text, 0, Salt) >= 0);

    /// <summary>The same for a part of JSON. A name that only contains one as part of a longer word does not count.</summary>
    public bool AreIn(JsonToken token) => token.IsValue ? AreIn(token.Text) : Mask(token.Text, Reach.Long, CopyCheck.None) != token.Text;

    /// <summary>A text for a report or an error, without any long value.</summary>
    public string Hide(string text) => Replace(text, static (_, _) => true);

    /// <summary>A text with the long values in it replaced. One that is not distinctive must not be part of a longer word or number.
    /// </summary>
    public string Mask(string text, Reach reach, CopyCheck check) => Replace(text, (whole, found) => (IsDistinctive(whole.AsSpan(found))
        || (reach >= Reach.Long && !IsLetterOrDigit(whole, found.Start.Value - 1) && !IsLetterOrDigit(whole, found.End.Value)))
        && check.Allows(whole, found));

    /// <summary>JSON that is not encrypted, with the old values in it replaced.</summary>
    /// <returns>Null if nothing changes.</returns>
    public byte[]? Mask(ReadOnlySpan<byte> json, Reach reach, CopyCheck check) =>
        JsonValues.Replace(json, token => ReplacementOf(token, reach, check));

    /// <summary>The JSON that replaces a token; null if it stays. Names and the structure never change, and a number only as a whole.
    /// </summary>
    public string? ReplacementOf(JsonToken token, Reach reach, CopyCheck check)
    {
        if (token.IsStructure || token.Token is not (JsonTokenType.String or JsonTokenType.Number))
            return null;
        var isNumber = token.Token == JsonTokenType.Number;
        foreach (var value in Values.Where(value => value.Length == token.Text.Length && value.IndexIn(token.Text, 0, Salt) == 0))
        {
            if (value.IsNumber == isNumber && Reaches(value, token, reach))
                return check.Allows(token.Text, ..value.Length) ? value.Replacement : null;
            if (isNumber && IsDistinctive(token.Text)) // a card number may be a string in the event and a number elsewhere
                return check.Allows(token.Text, ..value.Length) ? "0" : null;
        }
        return !isNumber && Mask(token.Text, reach, check) is var masked && masked != token.Text ? JsonValues.Quote(masked) : null;
    }

    private static bool Reaches(OldValue value, JsonToken token, Reach reach) => IsDistinctive(token.Text)
        || (reach >= Reach.Long && value.IsLong)
        || (reach == Reach.All && value.Member.Equals(token.Member, StringComparison.OrdinalIgnoreCase));

    private static bool IsDistinctive(ReadOnlySpan<char> value) =>
        value.Length >= OldValue.LongNumber && value.ContainsAnyExcept(s_letters);

    private static bool IsLetterOrDigit(string text, int at) => (uint)at < text.Length && char.IsAsciiLetterOrDigit(text[at]);

    private string Replace(string text, Func<string, Range, bool> isWanted)
    {
        foreach (var value in Long)
        {
            for (var at = value.IndexIn(text, 0, Salt); at >= 0;)
            {
                var replacement = isWanted(text, at..(at + value.Length)) ? JsonValues.TextOf(value.Replacement) : null;
                if (replacement is not null)
                    text = string.Concat(text.AsSpan(0, at), replacement, text.AsSpan(at + value.Length));
                at = value.IndexIn(text, at + (replacement?.Length ?? 1), Salt);
            }
        }
        return text;
    }
}
