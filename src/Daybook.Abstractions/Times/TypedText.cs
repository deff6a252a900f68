using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Daybook;

/// <summary>Parses an argument of any type with the invariant culture. The time types would use the machine's zone even so, and are read
/// by <see cref="TimeText"/> instead.</summary>
internal static class TypedText
{
    public static bool TryParse<T>(string text, [MaybeNullWhen(false)] out T value)
        where T : IParsable<T>
    {
        if (typeof(T) != typeof(DateTimeOffset) && typeof(T) != typeof(DateTime))
            return T.TryParse(text, CultureInfo.InvariantCulture, out value);
        value = default;
        if (TimeText.ReadLoosely(text) is not { } time)
            return false;
        var hasOffset = TimeText.Read(text)?.Offset is not null || time.Offset != TimeSpan.Zero;
        value = typeof(T) == typeof(DateTimeOffset) ? (T)(object)time : (T)(object)(hasOffset ? time.UtcDateTime : time.DateTime);
        return true;
    }
}
