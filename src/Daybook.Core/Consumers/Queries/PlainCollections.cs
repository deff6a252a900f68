using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>Recognizes the collections whose <c>Contains</c> compares with <c>Equals</c>, and not with a comparer of their own.</summary>
internal static class PlainCollections
{
    private static readonly Type[] s_lists =
    [
        typeof(List<>), typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(ReadOnlyCollection<>), typeof(Collection<>),
    ];

    public static bool IsList(Type type) => type.IsArray || (type.IsGenericType && s_lists.Contains(type.GetGenericTypeDefinition()));

    public static bool UseEquals(object collection, Type element)
    {
        var type = collection.GetType();
        return IsList(type) || type.Namespace == "System.Linq" || type.IsDefined(typeof(CompilerGeneratedAttribute), false)
            || HasDefaultComparer(collection, element);
    }

    private static bool HasDefaultComparer(object set, Type element)
    {
        if (((set as HashSet<string>)?.Comparer ?? (set as FrozenSet<string>)?.Comparer) is { } texts)
            return texts.Equals(EqualityComparer<string>.Default) || texts.Equals(StringComparer.Ordinal);
        if (!TypeReflection.IsSupported)
            return false;
        var type = set.GetType();
        return KnownTypes.IsOfFramework(type) && (type.GetProperty("Comparer") ?? type.GetProperty("KeyComparer")) is { } comparer
            && ReferenceEquals(
                comparer.GetValue(set), typeof(EqualityComparer<>).MakeGenericType(element).GetProperty("Default")!.GetValue(null));
    }
}
