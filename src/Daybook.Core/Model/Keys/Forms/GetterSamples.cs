using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Tries the getter of a key on commands or events that are made of fixed values. Only the members that affect the key get different
/// values, so another member can be added or moved. Books record the results, so the values must never change.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class GetterSamples
{
    private const int MaxDepth = 3;
    private const int MostMembers = 64;

    /// <summary>They have no letter i, whose case depends on the culture.</summary>
    private static readonly string[] s_texts =
    [
        "Ab-12", " Ab ", "Ab@Example.org", "EUR", "0012", "aB c_d.e,f:g+h#k(l)", "\u00c4b\u00e9\u00df",
        "0A1B2C3D-4E5F-4A6B-8C7D-9E0F1A2B3C4D",
    ];

    /// <returns>Null if no key can be computed, or if the same values give different keys.</returns>
    public static KeyForm? Of(Type owner, PropertyInfo property)
    {
        if (Maker.Of(owner) is not { } maker)
            return null;
        string? KeyOf(Func<Input, int> numberOf) => ShapeSource.Try(() => TextOf(property.GetValue(maker.Make(numberOf, depth: 0))));

        var numbers = Enumerable.Range(0, s_texts.Length).ToArray();
        var keys = Array.ConvertAll(numbers, number => KeyOf(_ => number));
        if (Array.FindIndex(keys, key => key is not null) is not (>= 0 and var valid) || keys[valid] != KeyOf(_ => valid))
            return null;
        var inputs = maker.Inputs.FindAll(input => Array.Exists(numbers,
            number => KeyOf(each => each == input ? number : valid) is { } key && key != keys[valid]));
        var samples = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var isGiven = inputs.Count == 1;
        foreach (var number in numbers)
        {
            if (KeyOf(each => inputs.IndexOf(each) is >= 0 and var rank ? number + rank : valid) is not { } key)
                continue;
            samples[number.ToString(CultureInfo.InvariantCulture)] = key;
            isGiven = isGiven && key == ShapeSource.Try(() => TextOf(ValueOf(inputs[0].Type, number, depth: 1)));
        }
        return isGiven ? new(KeyForm.Given)
            : inputs.Count == 0 || samples.Count == 0 ? null
            : new(KeyForm.Computed) { Samples = samples };
    }

    private static string? TextOf(object? key) => key switch
    {
        null => null,
        IEnumerable keys and not string => string.Join(' ', keys.Cast<object?>().Select(TextOf).Order(StringComparer.Ordinal)),
        _ => KeyText.Of(key),
    };

    private static object? ValueOf(Type declared, int number, int depth)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type == typeof(string))
            return s_texts[number % s_texts.Length];
        if (KeySamples.ValueOf(type, number * 13, member: number) is { } single)
            return single;
        if (depth > MaxDepth)
            return null;
        if ((type.GetElementType() ?? (type.GenericTypeArguments is [var only] ? only : null)) is not { } item
            || !type.IsAssignableTo(typeof(IEnumerable)))
            return ShapeSource.Try(() => Maker.Of(type)?.Make(input => number + input.Rank, depth));
        var items = Array.CreateInstance(item, 2);
        items.SetValue(ValueOf(item, number, depth + 1), 0);
        items.SetValue(ValueOf(item, number + 1, depth + 1), 1);
        return type.IsInstanceOfType(items) ? items : ShapeSource.Try(() => Activator.CreateInstance(type, [items]));
    }

    /// <summary>A parameter of the constructor, or a property with a setter.</summary>
    private sealed record Input(string Name, Type Type)
    {
        public int Position { get; init; }

        public PropertyInfo? Property { get; init; }

        /// <summary>Its place among the inputs, by name.</summary>
        public int Rank { get; init; }
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private sealed record Maker(Type Type, ConstructorInfo? Constructor, List<Input> Inputs)
    {
        public static Maker? Of(Type type)
        {
            var constructor = type.GetConstructors().OrderByDescending(each => each.GetParameters().Length)
                .ThenBy(each => each.ToString(), StringComparer.Ordinal).FirstOrDefault();
            if (type.IsAbstract || (constructor is null && !type.IsValueType) || CodeOrigin.IsPlatform(type.Assembly.GetName()))
                return null;
            var inputs = (constructor?.GetParameters() ?? [])
                .Select(each => new Input(each.Name ?? "", each.ParameterType) { Position = each.Position }).ToList();
            var settable = type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .Where(each => each.SetMethod is { IsPublic: true } && each.GetIndexParameters() is [])
                .Where(each => !inputs.Exists(input => input.Name.Equals(each.Name, StringComparison.OrdinalIgnoreCase)));
            var all = inputs.Concat(settable.Select(each => new Input(each.Name, each.PropertyType) { Property = each }))
                .OrderBy(each => each.Name, StringComparer.OrdinalIgnoreCase).Select((each, rank) => each with { Rank = rank }).ToList();
            return all.Count > MostMembers ? null : new(type, constructor, all);
        }

        public object Make(Func<Input, int> numberOf, int depth)
        {
            object? ValueFor(Input input) => ValueOf(input.Type, numberOf(input), depth + 1);

            var parameters = Inputs.Where(each => each.Property is null).OrderBy(each => each.Position);
            var made = Constructor?.Invoke([.. parameters.Select(ValueFor)]) ?? Activator.CreateInstance(Type)!;
            foreach (var input in Inputs)
                input.Property?.SetValue(made, ValueFor(input));
            return made;
        }
    }
}
