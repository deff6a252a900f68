using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>Tries a key type's code on fixed values. Books record the results, so the values must never change.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class KeySamples
{
    /// <summary>A type that rejects all the usual texts is tried with each length of this one.</summary>
    private const string Letters = "aBcDeFaBcDeFaBcDeFaBcDeFaBcDeFaBcDeF";

    private const int MostEnumMembers = 8;

    /// <summary>They have no letter i, whose case depends on the culture.</summary>
    private static readonly string[] s_texts = ["Ab-12", " Ab ", "Ab@example.org", "EUR", "12"];

    /// <returns>Null if no key of the type can be made.</returns>
    public static KeyForm? Of(Type type)
    {
        if ((ByConstructor(type) ?? ByProperties(type)) is not var (parameters, make))
            return null;
        var byName = parameters.OrderBy(each => each.Name, StringComparer.OrdinalIgnoreCase).ToList();
        var samples = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var members = parameters.Max(each => each.Type.IsEnum ? MembersOf(each.Type).Length : 1);
        for (var number = 0; number < s_texts.Length + (samples.Count == 0 ? Letters.Length : 0); number++)
        {
            for (var member = 0; member < members; member++)
            {
                var values = Array.ConvertAll(parameters, each => ValueOf(each.Type, number + byName.IndexOf(each), member));
                if (TextOf(make, values) is { } text && text == TextOf(make, values))
                    samples[string.Join(',', byName.Select(each => KeyText.Of(values[each.Position])))] = text;
            }
        }
        if (samples.Count == 0)
            return null;
        if (parameters is not [var only])
            return new(KeyForm.Custom) { Samples = samples };
        return KeyForms.Of(only.Type) with { Samples = samples.All(each => each.Key == each.Value) ? null : samples };
    }

    private static string? TextOf(Func<object?[], object> make, object?[] values) => ShapeSource.Try(() => KeyText.Of(make(values)));

    private static Maker? ByConstructor(Type type) => ConstructorOf(type) is { } constructor
        ? new([.. constructor.GetParameters().Select(each => new Input(each.Position, each.Name, each.ParameterType))], constructor.Invoke)
        : null;

    /// <summary>For a type that is created with an object initializer, whose accessors may normalize the values.</summary>
    private static Maker? ByProperties(Type type)
    {
        var properties = Array.FindAll(type.GetProperties(BindingFlags.Public | BindingFlags.Instance),
            each => each.SetMethod is { IsPublic: true } && each.GetIndexParameters().Length == 0);
        var canCreate = type.IsValueType || type.GetConstructor(Type.EmptyTypes) is not null;
        if (!canCreate || properties.Length == 0 || Array.Exists(properties, each => ValueOf(each.PropertyType, 0) is null))
            return null;
        return new([.. properties.Select((each, position) => new Input(position, each.Name, each.PropertyType))], values =>
        {
            var key = Activator.CreateInstance(type)!;
            foreach (var (property, value) in properties.Zip(values))
                property.SetValue(key, value);
            return key;
        });
    }

    /// <summary>The longest constructor that takes values of the type's fields. A class's private ones are left alone unless JSON
    /// calls them too, because a smart enum's may register the instance.</summary>
    private static ConstructorInfo? ConstructorOf(Type type)
    {
        var fields = StoredMembers.Fields(type).Select(field => field.FieldType).Where(field => ValueOf(field, 0) is not null).ToHashSet();
        return type.GetConstructors(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
            .Where(each => each.IsPublic || type.IsValueType || each.IsDefined(typeof(JsonConstructorAttribute)))
            .Where(each => each.GetParameters().Length > 0)
            .Where(each => each.GetParameters().All(parameter => fields.Contains(parameter.ParameterType)))
            .OrderByDescending(each => each.GetParameters().Length).ThenBy(each => each.ToString(), StringComparer.Ordinal)
            .FirstOrDefault();
    }

    /// <summary>Several members are tried, so that two releases still share samples when members are added, removed or renumbered.
    /// </summary>
    private static string[] MembersOf(Type type) => [.. Enum.GetNames(type).Order(StringComparer.Ordinal).Take(MostEnumMembers)];

    /// <returns>Null if the type is no single value.</returns>
    public static object? ValueOf(Type type, int number, int member = 0)
    {
        if (type.IsEnum)
            return MembersOf(type) is [_, ..] names ? Enum.Parse(type, names[member % names.Length]) : null;
        if (type == typeof(string))
            return number < s_texts.Length ? s_texts[number] : Letters[..Math.Min(number - s_texts.Length + 1, Letters.Length)];
        var time = new DateTime(2001, 2, 3, 16, 5, 6, DateTimeKind.Utc).AddDays(number);
        object[] others =
        [
            time, new DateTimeOffset(time), DateOnly.FromDateTime(time), TimeOnly.FromDateTime(time),
            7.5m + number, Letters[number % Letters.Length], number % 2 == 0,
        ];
        if (Array.Find(others, each => each.GetType() == type) is { } found)
            return found;
        if (type == typeof(Guid))
            return new Guid(0x0a1b2c3d + number, 0x4e5f, 0x4a6b, 0x8c, 0x7d, 0x9e, 0x0f, 0x1a, 0x2b, 0x3c, 0x4d);
        var isInteger = Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64;
        return isInteger ? Convert.ChangeType(7 + number, type, CultureInfo.InvariantCulture) : null;
    }

    private sealed record Input(int Position, string? Name, Type Type);

    private sealed record Maker(Input[] Inputs, Func<object?[], object> Make);
}
