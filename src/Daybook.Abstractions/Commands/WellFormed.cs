namespace Daybook;

/// <summary>Refuses text that UTF-8 cannot hold: stored, two such texts would become one.</summary>
internal static class WellFormed
{
    public static bool Is(string text) => IndexOfHalf(text) < 0;

    /// <param name="text">The text.</param>
    /// <param name="what">Its name in the error.</param>
    /// <exception cref="DaybookException">It holds half a surrogate pair (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public static void Check(string text, string what)
    {
        if (IndexOfHalf(text) is var half and >= 0)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{what} has the lone surrogate U+{(int)text[half]:X4}.");
    }

    private static int IndexOfHalf(string text)
    {
        for (var i = text.AsSpan().IndexOfAnyInRange('\uD800', '\uDFFF'); i >= 0 && i < text.Length; i++)
        {
            if (char.IsSurrogate(text[i]) && !char.IsSurrogatePair(text, i++))
                return i - 1;
        }
        return -1;
    }
}
