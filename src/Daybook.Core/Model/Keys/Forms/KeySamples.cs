using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Tries a key type's code on fixed values. Books record the results, so the values must never change.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class KeySamples
{
    /// <summary>A type that rejects all the usual texts is tried with each length of this one.</summary>
    private const string Letters = "aBcDeFaBcDeFaBcDeFaBcDeFaBcDeFaBcDeF";

    /// <summary>They have no letter i, whose case depends on the culture.</summary>
    private static readonly string[] s_texts = ["Ab-12", " Ab ", "Ab@example.org", "EUR", "12"];

    /// <returns>Null if no key of the type can be made.</returns>
    public static KeyForm? Of(Type type)
    {
        if (ConstructorOf(type) is not { } constructor)
            return null;
        var parameters = constructor.GetParameters();
        var byName = parameters.OrderBy(each => each.Name, StringComparer.OrdinalIgnoreCase).ToList();
        var samples = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (var number = 0; number < s_texts.Length + (samples.Count == 0 ? Letters.Length : 0); number++)
        {
            var values = Array.ConvertAll(parameters, each => ValueOf(each.ParameterType, number + byName.IndexOf(each)));
            if (TextOf(constructor, values) is { } text && text == TextOf(constructor, values))
                samples[string.Join(',', byName.Select(each => KeyText.Of(values[each.Position])))] = text;
        }
        if (samples.Count == 0)
            return null;
        if (parameters is not [var only])
            return new(KeyForm.Custom) { Samples = samples };
        return KeyForms.Of(only.ParameterType) with { Samples = samples.All(each => each.Key == each.Value) ? null : samples };
    }

    private static string? TextOf(ConstructorInfo constructor, object?[] values) =>
        ShapeSource.Try(() => KeyText.Of(constructor.Invoke(values)));

    /// <summary>The longest constructor that takes values of the type's fields. A class's private ones are left alone, because a smart
    /// enum's may register the instance.</summary>
    private static ConstructorInfo? ConstructorOf(Type type)
    {
        var fields = StoredMembers.Fields(type).Select(field => field.FieldType).Where(field => ValueOf(field, 0) is not null).ToHashSet();
        return type.GetConstructors(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .Where(each => (each.IsPublic || type.IsValueType) && each.GetParameters().Length > 0)
            .Where(each => each.GetParameters().All(parameter => fields.Contains(parameter.ParameterType)))
            .OrderByDescending(each => each.GetParameters().Length).ThenBy(each => each.ToString(), StringComparer.Ordinal)
            .FirstOrDefault();
    }

    private static object? ValueOf(Type type, int number)
    {
        if (type == typeof(string))
            return number < s_texts.Length ? s_texts[number] : Letters[..Math.Min(number - s_texts.Length + 1, Letters.Length)];
        var time = new DateTime(2001, 2, 3, 16, 5, 6, DateTimeKind.Utc).AddDays(number);
        object[] times = [time, new DateTimeOffset(time), DateOnly.FromDateTime(time), TimeOnly.FromDateTime(time)];
        if (Array.Find(times, each => each.GetType() == type) is { } found)
            return found;
        if (type == typeof(Guid))
            return new Guid(0x0a1b2c3d + number, 0x4e5f, 0x4a6b, 0x8c, 0x7d, 0x9e, 0x0f, 0x1a, 0x2b, 0x3c, 0x4d);
        var isInteger = !type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64;
        return isInteger ? Convert.ChangeType(7 + number, type, CultureInfo.InvariantCulture) : null;
    }
}
