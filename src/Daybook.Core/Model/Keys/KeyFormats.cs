using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>The texts of single values: exact, free of culture, and one for values that are equal. They name streams,
/// so they never change.</summary>
internal static class KeyFormats
{
    private const string WholeSeconds = "MM/dd/yyyy HH:mm:ss";

    private static readonly string[] s_wholeTimes = ["HH:mm", WholeSeconds, WholeSeconds + " '+00:00'"];

    private static readonly Dictionary<Type, KeyFormat> s_formats = new KeyFormat[]
    {
        Format<string>(text => text), Format<bool>(value => value ? "true" : "false"),
        Plain<char>(), Plain<Rune>(), Plain<Guid>(), Plain<Version>(), Plain<DateOnly>(), Plain<TimeSpan>(),
        Plain<sbyte>(), Plain<byte>(), Plain<short>(), Plain<ushort>(), Plain<int>(), Plain<uint>(), Plain<long>(), Plain<ulong>(),
        Plain<Int128>(), Plain<UInt128>(), Plain<nint>(), Plain<nuint>(), Plain<BigInteger>(),
        Number<double>(), Number<float>(), Number<Half>(), Number<NFloat>(), Format<StreamId>(value => value.Value),
        Normalized<Complex>(Of), Normalized<decimal>(Of), Normalized<TimeOnly>(Of), Normalized<DateTime>(Of),
        Normalized<DateTimeOffset>(value => Of(value.UtcDateTime) + " +00:00"),
    }.ToDictionary(format => format.Type);

    /// <summary>The format of the keys that have a type when the program runs; null when it has none.</summary>
    public static KeyFormat? Of(Type type) =>
        s_formats.GetValueOrDefault(type)
            ?? (type.IsEnum ? Format<object>(static value => ((IFormattable)value).ToString(null, CultureInfo.InvariantCulture)) : null);

    /// <summary>The format of a type; null when it has none.</summary>
    public static KeyFormat<TKey>? Of<TKey>() => (KeyFormat<TKey>?)s_formats.GetValueOrDefault(typeof(TKey))
        ?? (typeof(TKey).IsEnum ? Format<TKey>(static value => ((IFormattable)value!).ToString(null, CultureInfo.InvariantCulture)) : null);

    /// <summary>Whether a key's preview text, which drops fractions and time zones, is also the exact text of a different key.</summary>
    public static bool MayBeExactTextOfAnother(ReadOnlySpan<char> previewText) =>
        DateTime.TryParseExact(previewText, s_wholeTimes, CultureInfo.InvariantCulture, DateTimeStyles.NoCurrentDateDefault, out _);

    /// <summary>Whether a key's exact text is also the preview text of a different key, as with a local time converted to UTC.</summary>
    public static bool MayBePreviewTextOfAnother(ReadOnlySpan<char> exactText) =>
        DateTime.TryParseExact(exactText, WholeSeconds, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    /// <summary>For types that others wrote, with nothing to check their text against.</summary>
    public static KeyFormat<T> Unchecked<T>()
        where T : IFormattable =>
        new(Invariant) { Doubt = "it does not implement IParsable<TSelf>, so its text cannot be checked for completeness" };

    /// <summary>For types that others wrote: a text that parses to a different value is refused.</summary>
    public static KeyFormat<T> Checked<T>()
        where T : IFormattable, IParsable<T> =>
        new(static value => Invariant(value) is var text && !ParsesToAnother(text, value)
            ? text
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"The key '{text}' of type '{typeof(T)}' does not parse to an equal value, so its text could name another aggregate's " +
                "stream. Normalize the value in the constructor of the key, so that its text represents the whole value."));

    /// <summary>The second parse rules out types that compare by reference, whose values never equal a parsed one.</summary>
    private static bool ParsesToAnother<T>(string text, T value)
        where T : IParsable<T> =>
        T.TryParse(text, CultureInfo.InvariantCulture, out var back) && !Equals(value, back)
        && T.TryParse(text, CultureInfo.InvariantCulture, out var again) && Equals(back, again);

    private static KeyFormat<T> Format<T>(Func<T, string> format) => new(format);

    private static KeyFormat<T> Plain<T>()
        where T : IFormattable => new(Invariant);

    /// <summary>For types whose invariant text drops a part of the value, or differs between equal values.</summary>
    private static KeyFormat<T> Normalized<T>(Func<T, string> exact)
        where T : IFormattable => new(exact, Invariant);

    private static string Invariant<T>(T value)
        where T : IFormattable => value.ToString(null, CultureInfo.InvariantCulture);

    /// <summary>The shortest text that gives back the number; both zeros have one, since they are equal.</summary>
    private static KeyFormat<T> Number<T>()
        where T : INumberBase<T> =>
        Normalized<T>(static value => T.IsZero(value) ? "0" : value.ToString("R", CultureInfo.InvariantCulture));

    private static string Of(Complex value) =>
        new Complex(WithoutSign(value.Real), WithoutSign(value.Imaginary)).ToString(null, CultureInfo.InvariantCulture);

    private static double WithoutSign(double value) => value == 0 ? 0 : value;

    private static string Of(decimal value)
    {
        var text = value.ToString(CultureInfo.InvariantCulture);
        if (text.Contains('.', StringComparison.Ordinal))
            text = text.TrimEnd('0').TrimEnd('.');
        return text == "-0" ? "0" : text;
    }

    private static string Of(TimeOnly value) => value.ToString(
        value.Ticks % TimeSpan.TicksPerMinute == 0 ? "HH:mm" : value.Ticks % TimeSpan.TicksPerSecond == 0 ? "HH:mm:ss" : "HH:mm:ss.fffffff",
        CultureInfo.InvariantCulture);

    /// <summary>A local time is a moment and is written in UTC; an unspecified one is taken as it stands,
    /// like one in UTC with the same ticks.</summary>
    private static string Of(DateTime value)
    {
        var utc = value.Kind == DateTimeKind.Local ? value.ToUniversalTime() : value;
        return utc.ToString(
            utc.Ticks % TimeSpan.TicksPerSecond == 0 ? WholeSeconds : WholeSeconds + ".fffffff", CultureInfo.InvariantCulture);
    }
}
