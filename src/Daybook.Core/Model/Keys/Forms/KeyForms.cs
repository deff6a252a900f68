using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Derives the <see cref="KeyForm"/> of a type. It may call the type's constructor and formatting code.</summary>
internal static class KeyForms
{
    private static readonly HashSet<Type> s_integers =
    [
        typeof(sbyte), typeof(byte), typeof(short), typeof(ushort), typeof(int), typeof(uint), typeof(long), typeof(ulong),
        typeof(Int128), typeof(UInt128), typeof(nint), typeof(nuint), typeof(BigInteger),
    ];

    /// <summary>The form of the keys in a property. Only the property knows the names of a tuple's elements.</summary>
    public static KeyForm Of(Type key, Type owner, string property)
    {
        var form = Of(key);
        if (!IsTuple(key) || !TypeReflection.IsSupported)
            return form;
        return Named(form, key, new Queue<string?>(ElementNamesOf(owner, property)));
    }

    public static KeyForm Of(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsEnum)
            return OfEnum(type);
        if (s_integers.Contains(type))
            return new(KeyForm.Integer);
        if (type == typeof(string) || type == typeof(StreamId))
            return new(KeyForm.Text);
        if (KeyFormats.Of(type) is not null)
            return new(type.Name);
        if (type.IsAbstract || type == typeof(object))
            return new(KeyForm.Any);
        if (type.IsAssignableTo(typeof(IFormattable)))
            return OfFormattable(type);
        var isTuple = type.IsAssignableTo(typeof(ITuple));
        return KeyText.FormatOf(type).Members switch
        {
            null => new(KeyForm.Composite), // the generator of an earlier release has registered it
            [var only] => OfWrapper(type, Of(only.Type, type, only.Name)),
            var all => new(KeyForm.Composite)
            {
                Parts = [.. all.Select(each => Of(each.Type, type, each.Name) with { Member = isTuple ? null : each.Name })],
            },
        };
    }

    private static bool IsTuple(Type type) => (Nullable.GetUnderlyingType(type) ?? type).IsAssignableTo(typeof(ITuple));

    /// <summary>The compiler lists the names of a tuple's own elements, and then those of each tuple among them.</summary>
    private static KeyForm Named(KeyForm form, Type type, Queue<string?> names)
    {
        if (!IsTuple(type) || form.Parts is null)
            return form;
        var parts = Array.ConvertAll(form.Parts, part => part with { Member = names.TryDequeue(out var name) ? name : null });
        var elements = (Nullable.GetUnderlyingType(type) ?? type).GenericTypeArguments;
        for (var i = 0; elements.Length == parts.Length && i < parts.Length; i++)
            parts[i] = Named(parts[i], elements[i], names);
        return form with { Parts = parts };
    }

    private static KeyForm OfEnum(Type type)
    {
        var values = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach (var number in Enum.GetValuesAsUnderlyingType(type))
        {
            values[KeyText.Of(Enum.ToObject(type, number))] =
                number is ulong large ? unchecked((long)large) : Convert.ToInt64(number, CultureInfo.InvariantCulture);
        }
        return new(type.IsDefined(typeof(FlagsAttribute), inherit: false) ? KeyForm.Flags : KeyForm.Enum) { Values = values };
    }

    /// <summary>A wrapper has the form of its value, unless its constructor or getter changes that.</summary>
    private static KeyForm OfWrapper(Type type, KeyForm inner)
    {
        if (!TypeReflection.IsSupported)
            return inner with { Samples = [] };
        return KeySamples.Of(type) is { } sampled && sampled.Kind == inner.Kind ? sampled : inner;
    }

    private static KeyForm OfFormattable(Type type)
    {
        var sampled = TypeReflection.IsSupported ? KeySamples.Of(type) : null;
        return (sampled ?? new(KeyForm.Custom) { Samples = [] }) with { Name = type.Name };
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static IList<string?> ElementNamesOf(Type owner, string property) =>
        Array.Find(owner.GetProperties(), each => each.Name == property)?.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames
            ?? [];
}
