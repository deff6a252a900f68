using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds marks of personal data where they have no effect. Nothing else would show that the data are stored for everybody to
/// read.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class NestedMarks
{
    /// <param name="owner">The event or state.</param>
    /// <param name="type">Where to look: itself, and all that JSON stores of it.</param>
    /// <param name="json">How values are stored; null where that is not known.</param>
    /// <param name="where">What is wrong about the place, and the cure.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is one.</exception>
    public static void Check(Type owner, Type type, JsonSerializerOptions? json, string where)
    {
        foreach (var member in Find(type, json))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"[PersonalData] cannot protect '{member}' in '{owner}': it is a member {where}.");
    }

    /// <summary>Whether a type, or anything that JSON stores of it, has a mark.</summary>
    public static bool AreIn(Type type, JsonSerializerOptions json) => Find(type, json).Any();

    private static IEnumerable<string> Find(Type type, JsonSerializerOptions? json)
    {
        var (seen, open) = (new HashSet<Type>([type]), new Stack<Type>([type]));
        while (open.TryPop(out var next))
        {
            if (next.IsPrimitive || next == typeof(string) || next.Namespace == nameof(System))
                continue;
            foreach (var (property, _) in PropertyMarks.In<PersonalDataAttribute>(next))
                yield return $"{next}.{property.Name}";
            foreach (var inner in PartsOf(next, json))
            {
                if (seen.Add(inner))
                    open.Push(inner);
            }
        }
    }

    private static IEnumerable<Type> PartsOf(Type type, JsonSerializerOptions? json)
    {
        if (Nullable.GetUnderlyingType(type) is { } underlying)
            return [underlying];
        if (json?.ContractOf(type) is not { } info)
            return [];
        return info.Kind == JsonTypeInfoKind.Object
            ? info.Properties.Select(property => property.PropertyType)
                .Concat(info.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? [])
            : new[] { info.ElementType, info.KeyType }.OfType<Type>();
    }
}
