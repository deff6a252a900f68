using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>Reads the key in an address as a command's body would hold it. The name of a stream may spell a key differently: a GUID in
/// lower case, a date with its month first, an enum member by its name.</summary>
/// <param name="aggregate">Knows the types of its keys.</param>
/// <param name="json">How bodies are read.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class KeyParser(AggregateModel aggregate, JsonSerializerOptions json)
{
    private static readonly MethodInfo s_parse = typeof(KeyParser).GetMethod(nameof(ParseAs),
        BindingFlags.NonPublic | BindingFlags.Static)!;

    /// <summary>The keys that a text stands for, and that may name another stream than the text itself.</summary>
    public IEnumerable<object> Parse(string text) =>
        from types in aggregate.KeyTypes
        let parts = (types is [var whole] ? KeyInspector.PartsOf(whole)?.Select(part => part.FieldType).ToArray() : null) ?? types
        let key = parts is [var type] ? KeyOf(text, type) : JoinedKeyOf(PartsOf(text), parts)
        where key is not null && (KeyText.Of(key) != text || KeyText.HasTwoSpellings(key))
        select key;

    private string? JoinedKeyOf(List<string> parts, Type[] types)
    {
        var keys = parts.Zip(types, KeyOf).OfType<object>().ToArray();
        return keys.Length == types.Length && keys.Length == parts.Count ? KeyText.Joined([.. keys.Select(key => KeyText.Of(key))]) : null;
    }

    /// <summary>Undoes <see cref="KeyText.Joined"/>.</summary>
    private static List<string> PartsOf(string text)
    {
        var parts = new List<StringBuilder> { new() };
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == ',')
                parts.Add(new StringBuilder());
            else
                parts[^1].Append(text[i] == '\\' && i + 1 < text.Length ? text[++i] : text[i]);
        }
        return parts.ConvertAll(part => part.ToString());
    }

    private object? KeyOf(string text, Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        return Tried(() => type == typeof(string) ? text : JsonSerializer.Deserialize($"\"{JsonEncodedText.Encode(text)}\"", type, json))
            ?? Tried(() => JsonSerializer.Deserialize(text, type, json))
            ?? Tried(() => type.IsEnum ? Enum.Parse(type, text, ignoreCase: true) : Parsed(text, type));
    }

    /// <summary>Of the runtime's types only a GUID is parsed: the others accept too much, such as "1,5" for 15.</summary>
    private object? Parsed(string text, Type type)
    {
        if (type.Assembly == typeof(object).Assembly && type != typeof(Guid))
            return null;
        if (type.IsAssignableTo(typeof(IFormattable)))
            return s_parse.MakeGenericMethod(type).Invoke(null, [text]);
        if (type.IsAbstract || type.GetProperties(BindingFlags.Public | BindingFlags.Instance) is not [var only]
            || KeyOf(text, only.PropertyType) is not { } inner)
            return null;
        return type.GetConstructor([only.PropertyType])?.Invoke([inner]) ?? inner;
    }

    private static T ParseAs<T>(string text)
        where T : IParsable<T> => T.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Null where the text is not a key of the type. The type's own code decides that, with any exception.</summary>
    private static object? Tried(Func<object?> read)
    {
        try
        {
            return read() is { } key && KeyText.Of(key).Length > 0 ? key : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
