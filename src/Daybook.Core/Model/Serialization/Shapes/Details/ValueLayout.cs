using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Makes fixed values of a type, and tells what a value of it means without asking a serializer. The type is a single value, or consists of
/// some, as a typed id or an amount of money does. Meanings are recorded.
/// </summary>
/// <param name="make">Makes the value of a number below <see cref="Count"/>.</param>
/// <param name="split">Gives the single values of a value.</param>
internal sealed class ValueLayout(Func<int, object> make, Func<object?, IEnumerable<object?>> split)
{
    /// <summary>How many values it can make.</summary>
    public const int Count = 3;

    private const int MaxDepth = 2;

    private static readonly DateTime s_day = new(2001, 2, 3, 0, 0, 0, DateTimeKind.Utc);
    private static readonly TimeSpan[] s_times = [new(0), new(4, 5, 6), new(0, 16, 5, 6, 789)];

    private static readonly Dictionary<string, object[]> s_scalars = new(StringComparer.Ordinal)
    {
        ["bool"] = [true, false],
        ["sbyte"] = [(sbyte)7, (sbyte)-7, sbyte.MaxValue],
        ["byte"] = [(byte)7, byte.MaxValue],
        ["short"] = [(short)7, (short)-7, short.MaxValue],
        ["ushort"] = [(ushort)7, ushort.MaxValue],
        ["int"] = [7, -7, int.MaxValue],
        ["uint"] = [7u, uint.MaxValue],
        ["long"] = [7L, -7L, long.MaxValue],
        ["ulong"] = [7ul, ulong.MaxValue],
        ["Int128"] = [(Int128)7, (Int128)(-7), Int128.MaxValue],
        ["UInt128"] = [(UInt128)7, UInt128.MaxValue],
        ["Half"] = [(Half)12.5, (Half)(-7)],
        ["float"] = [12.5f, -7f, 0.125f],
        ["double"] = [12.5, -7.0, 0.123456789012345],
        ["decimal"] = [12.5m, -7m, 0.12345678901234567891m],
        ["string"] = ["EUR", "a@example.org", "12"],
        ["char"] = ['a'],
        ["Guid"] = [new Guid("0a1b2c3d-4e5f-4a6b-8c7d-9e0f1a2b3c4d")],
        ["Uri"] = [new Uri("https://example.org/a")],
        ["Version"] = [new Version(1, 2, 3)],
        ["DateTime"] = [.. s_times.Select(time => s_day + time)],
        ["DateTimeOffset"] = [.. s_times.Select(time => new DateTimeOffset(s_day + time))],
        ["DateOnly"] = [DateOnly.FromDateTime(s_day)],
        ["TimeOnly"] = [.. s_times.Select(TimeOnly.FromTimeSpan)],
        ["TimeSpan"] = [.. s_times],
    };

    /// <summary>The layout of one of the <see cref="Scalars"/>.</summary>
    public static ValueLayout OfScalar(string name) => Single(s_scalars[name]);

    /// <returns>Null if values of the type cannot be made.</returns>
    public static ValueLayout? Of(Type type, int depth = 0)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (s_scalars.Values.FirstOrDefault(values => values[0].GetType() == type) is { } found)
            return Single(found);
        if (type.IsEnum)
            return Single([.. Enum.GetValuesAsUnderlyingType(type).Cast<object>().Select(number => Enum.ToObject(type, number))]);
        return TypeReflection.IsSupported && depth < MaxDepth && !type.IsAbstract && !KnownTypes.IsOfFramework(type)
            ? OfParts(type, depth)
            : null;
    }

    /// <summary>A single value as JSON has it, without quotes.</summary>
    public static string TextOf(object? value) => value switch
    {
        bool flag => flag ? "true" : "false",
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        DateTimeOffset time => TextOf(time.UtcDateTime),
        DateTime { Kind: DateTimeKind.Local } time => TextOf(time.ToUniversalTime()),
        DateTime time => time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture),
        DateOnly day => day.ToString("O", CultureInfo.InvariantCulture),
        TimeOnly time => TextOf(time.ToTimeSpan()),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    /// <returns>Null if the type rejects the value of that number.</returns>
    public object? TryMake(int number) => ShapeSource.Try(() => make(number));

    /// <summary>The single values in ordinal order, so that the names and the order of members do not count.</summary>
    public string? MeaningOf(object value) =>
        ShapeSource.Try(() => string.Join(' ', split(value).Select(TextOf).Order(StringComparer.Ordinal)));

    private static ValueLayout Single(object[] values) => new(i => values[i % values.Length], value => [value]);

    /// <summary>The parts are the parameters of the longest public constructor, or else the properties that can be set.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static ValueLayout? OfParts(Type type, int depth)
    {
        var properties = type.GetProperties(BindingFlags.Public | BindingFlags.Instance).OrderBy(each => each.Name, StringComparer.Ordinal);
        PropertyInfo? PropertyOf(ParameterInfo parameter) => properties.FirstOrDefault(
            each => each.PropertyType == parameter.ParameterType && each.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase));
        var constructor = type.GetConstructors().Where(each => each.GetParameters().All(parameter => PropertyOf(parameter) is not null))
            .MaxBy(each => each.GetParameters().Length);
        var given = constructor?.GetParameters().Select(parameter => PropertyOf(parameter)!).ToArray() ?? [];
        var members = given.Length > 0 ? given : [.. properties.Where(each => each.SetMethod?.IsPublic == true)];
        var parts = members.Select(member => Of(member.PropertyType, depth + 1)).OfType<ValueLayout>().ToArray();
        if (parts.Length == 0 || parts.Length < members.Length)
            return null;
        object Make(int number)
        {
            var values = Array.ConvertAll(parts, part => part.TryMake(number));
            var made = given.Length > 0 ? constructor!.Invoke(values) : Activator.CreateInstance(type)!;
            for (var i = given.Length; i < members.Length; i++)
                members[i].SetValue(made, values[i]);
            return made;
        }
        return new(Make, value => members.SelectMany((member, i) => parts[i].Split(value is null ? null : member.GetValue(value))));
    }

    private IEnumerable<object?> Split(object? value) => split(value);
}
