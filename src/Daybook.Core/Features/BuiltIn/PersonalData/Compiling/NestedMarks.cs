using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds marks of personal data in all that JSON stores of a type.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class NestedMarks
{
    /// <param name="owner">The event or state.</param>
    /// <param name="type">Where to look: itself, and all that JSON stores of it.</param>
    /// <param name="json">How values are stored; null where that is not known.</param>
    /// <param name="where">What is wrong about the place, and the cure.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is a direct one.</exception>
    public static void Check(Type owner, Type type, JsonSerializerOptions? json, string where)
    {
        foreach (var member in Find(type, json, directOnly: true))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"[PersonalData] cannot protect '{member}' in '{owner}': it is a member {where}.");
    }

    /// <summary>Whether a type, or anything that JSON stores of it, has a mark.</summary>
    public static bool AreIn(Type type, JsonSerializerOptions json) => Find(type, json, directOnly: false).Any();

    /// <summary>Whether the JSON of a type can have member names that are data.</summary>
    public static bool HasFreeNames(Type type, JsonSerializerOptions json, HashSet<Type> seen) => seen.Add(type)
        && (type == typeof(object) || type.Namespace?.StartsWith("System.Text.Json", StringComparison.Ordinal) == true
            || json.ContractOf(type)?.KeyType is { IsEnum: false, IsPrimitive: false }
            || PartsOf(type, json).Any(part => HasFreeNames(part, json, seen)));

    private static IEnumerable<string> Find(Type type, JsonSerializerOptions? json, bool directOnly)
    {
        var (seen, open) = (new HashSet<Type>([type]), new Stack<Type>([type]));
        while (open.TryPop(out var next))
        {
            if (next.IsPrimitive || next == typeof(string) || (next.Namespace == nameof(System) && (directOnly || !next.IsGenericType)))
                continue;
            var names = directOnly ? PropertyMarks.In<PersonalDataAttribute>(next, directOnly).Select(marked => marked.Property.Name)
                : PropertyMarks.ByName<PersonalDataAttribute>(next).Select(marked => marked.Name);
            foreach (var name in names)
                yield return $"{next}.{name}";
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
