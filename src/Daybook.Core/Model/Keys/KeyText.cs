using System.Globalization;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Appends the value at an index of a composite key to the key's text.</summary>
internal delegate void KeyPart<in TKey>(TKey key, int index, ref DefaultInterpolatedStringHandler text);

/// <summary>Turns an aggregate's key into the text that names its stream, on every machine and in every culture the same.</summary>
internal static class KeyText
{
    private static readonly ConditionalWeakTable<Type, KeyFormat> s_formats = [];

    /// <exception cref="DaybookException">The key is null, empty or of a kind that names nothing.</exception>
    public static string Of(object? key, KeyNaming naming = KeyNaming.Exact) => key switch
    {
        null => throw Bad("The key of an aggregate must not be null."),
        string text => NotEmpty(text),
        ITuple several => OfAll(several),
        _ => FormatOf(key.GetType()).TextOf(key, naming),
    };

    /// <summary>The same as <see cref="Of"/>, without boxing a key of a value type.</summary>
    public static string Unboxed<TKey>(TKey key, KeyNaming naming) =>
        typeof(TKey).IsValueType && s_formats.TryGetValue(typeof(TKey), out var known) && known is KeyFormat<TKey> format
            ? format.TextOf(key, naming)
            : Of(key, naming);

    /// <summary>Whether a key that has a text is of a type that the two namings may spell differently.</summary>
    public static bool HasTwoSpellings(object key) => key is not (string or Guid or int or long or ITuple)
        && FormatOf(key.GetType()).HasTwoSpellings;

    public static KeyFormat FormatOf(Type type) => s_formats.GetValue(type, static type => KeyFormats.Of(type)
        ?? (TypeReflection.IsSupported ? KeyInspector.Of(type) : throw TypeReflection.Missing(type)));

    private static string OfAll(ITuple several) =>
        Join(several, several.Length, static (tuple, i, ref text) => Append(Of(tuple[i]), ref text));

    /// <summary>The format of a tuple or a positional record. Both have the same text for the same values.</summary>
    public static KeyFormat<TKey> Composite<TKey>(KeyPart<TKey>[] parts, (string Name, Type Type)[]? members, string? doubt = null)
    {
        KeyPart<TKey> each = (key, i, ref text) => parts[i](key, i, ref text);
        return new(key => typeof(TKey).IsValueType || key!.GetType() == typeof(TKey) ? Join(key, parts.Length, each) : Of(key))
        {
            Doubt = doubt,
            Members = members,
        };
    }

    /// <summary>Appends one value of a composite key.</summary>
    public static void Append(string value, ref DefaultInterpolatedStringHandler text) =>
        text.AppendLiteral(value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace(",", "\\,", StringComparison.Ordinal));

    /// <summary>The text of a key that several values make. Different values have different texts, also if they hold a comma.</summary>
    public static string Joined(string[] texts) => Join(texts, texts.Length, static (all, i, ref text) => Append(all[i], ref text));

    private static string Join<T>(T key, int count, KeyPart<T> part)
    {
        var text = new DefaultInterpolatedStringHandler(0, 0, CultureInfo.InvariantCulture, stackalloc char[64]);
        for (var i = 0; i < count; i++)
        {
            text.AppendLiteral(i == 0 ? "" : ",");
            part(key, i, ref text);
        }
        return text.ToStringAndClear();
    }

    /// <summary>Takes the format of a type that the source generator has examined.</summary>
    public static void Add<TKey>(KeyFormat<TKey> format) => s_formats.TryAdd(typeof(TKey), format);

    /// <summary>The format of keys of a static type that are not null.</summary>
    /// <param name="depth">In how many other keys the type is wrapped.</param>
    /// <exception cref="DaybookException">The type has no text.</exception>
    public static KeyFormat<TKey> For<TKey>(int depth = 0)
    {
        if (KeyFormats.Of<TKey>() is { } format)
            return format;
        if (s_formats.TryGetValue(typeof(TKey), out var known) && known is KeyFormat<TKey> added)
            return added;
        if (Nullable.GetUnderlyingType(typeof(TKey)) is not { } given)
            return TypeReflection.IsSupported ? KeyInspector.For<TKey>(depth) : throw TypeReflection.Missing(typeof(TKey));
        var inner = TypeReflection.IsSupported ? KeyInspector.Declared(given, depth) : FormatOf(given);
        return ByRuntimeType<TKey>(inner.HasTwoSpellings, inner.Doubt);
    }

    /// <summary>The format of keys whose text depends on the type that they have when the program runs.</summary>
    public static KeyFormat<TKey> ByRuntimeType<TKey>(bool hasTwoSpellings, string? doubt) =>
        new(static key => Of(key), hasTwoSpellings ? static key => Of(key, KeyNaming.Preview) : null) { Doubt = doubt };

    /// <summary>The format of a type whose text is that of its only public property.</summary>
    /// <param name="property">Its name.</param>
    /// <param name="read">Reads it.</param>
    /// <param name="depth">In how many other keys the type is wrapped.</param>
    /// <param name="doubt">Why the property may not stand for the whole key; null when it does.</param>
    public static KeyFormat<TKey> Whole<TKey, TValue>(string property, Func<TKey, TValue?> read, int depth = 0, string? doubt = null)
        where TKey : notnull
    {
        var inner = For<TValue>(depth + 1);
        return new(Writer(KeyNaming.Exact), inner.HasTwoSpellings ? Writer(KeyNaming.Preview) : null)
        {
            Doubt = doubt ?? inner.Doubt,
            Members = [(property, typeof(TValue))],
        };

        Func<TKey, string> Writer(KeyNaming naming)
        {
            Func<TKey, string> text = key => read(key) is { } value
                ? inner.TextOf(value, naming)
                : throw Bad($"The key of an aggregate must not be null; '{typeof(TKey).Name}.{property}' is null.");
            return typeof(TKey).IsValueType || typeof(TKey).IsSealed ? text
                : key => key.GetType() == typeof(TKey) ? text(key) : Of(key, naming);
        }
    }

    public static string NotEmpty(string text) => text.Length > 0 ? text : throw Bad("The key of an aggregate must not be empty.");

    public static DaybookException Bad(string message) => new(ErrorCode.InvalidArgument, message);
}
