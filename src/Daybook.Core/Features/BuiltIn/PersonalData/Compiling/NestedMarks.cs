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
    public static bool HasFreeNames(Type type, JsonSerializerOptions json) => Reachable(type, json, isLeaf: _ => false).Any(
        part => part == typeof(object) || part.Namespace?.StartsWith("System.Text.Json", StringComparison.Ordinal) == true
            || json.ContractOf(part)?.KeyType is { IsEnum: false, IsPrimitive: false });

    private static IEnumerable<string> Find(Type type, JsonSerializerOptions? json, bool directOnly)
    {
        foreach (var next in Reachable(type, json, part => part.Namespace == nameof(System) && (directOnly || !part.IsGenericType)))
        {
            var names = directOnly ? PropertyMarks.In<PersonalDataAttribute>(next, directOnly).Select(marked => marked.Property.Name)
                : PropertyMarks.ByName<PersonalDataAttribute>(next).Select(marked => marked.Name);
            foreach (var name in names)
                yield return $"{next}.{name}";
        }
    }

    /// <summary>Beyond the budget, it leaves out the members that JSON ignores. The stored ones are finite, and all count.</summary>
    private static IEnumerable<Type> Reachable(Type type, JsonSerializerOptions? json, Func<Type, bool> isLeaf)
    {
        var budget = new WalkBudget();
        var seen = new HashSet<Type>([type]);
        var open = new Stack<Type>([type]);
        while (open.TryPop(out var next))
        {
            if (isLeaf(next))
                continue;
            yield return next;
            foreach (var inner in PartsOf(next, json, withIgnored: budget.TryEnter(next)).Where(seen.Add))
                open.Push(inner);
        }
    }

    private static IEnumerable<Type> PartsOf(Type type, JsonSerializerOptions? json, bool withIgnored)
    {
        if (Nullable.GetUnderlyingType(type) is { } underlying)
            return [underlying];
        if (json?.ContractOf(type) is not { } info)
            return [];
        return info.Kind == JsonTypeInfoKind.Object
            ? info.Properties.Where(property => withIgnored || property.Get is not null).Select(property => property.PropertyType)
                .Concat(info.PolymorphismOptions?.DerivedTypes.Select(derived => derived.DerivedType) ?? [])
            : new[] { info.ElementType, info.KeyType }.OfType<Type>();
    }
}
