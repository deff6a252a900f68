using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds the stored names that upcasts make versions of one event. It holds no types, so it keeps no plugin in memory.</summary>
/// <param name="upcasts">The stored name that each stored name is upcast to.</param>
internal sealed class EventVersions(IReadOnlyDictionary<string, string> upcasts)
{
    public static EventVersions None { get; } = new(new Dictionary<string, string>());

    /// <param name="upcasts">The type that each type is upcast to. The last of a chain need not have a stored name.</param>
    public static EventVersions Of(IReadOnlyDictionary<Type, Type> upcasts) => new(upcasts
        .Where(upcast => NameOf(upcast.Key) is not null && NameOf(upcast.Value) is not null)
        .ToDictionary(upcast => NameOf(upcast.Key)!, upcast => NameOf(upcast.Value)!, StringComparer.Ordinal));

    /// <summary>The given names with their earlier and later versions. Two types that are upcast to the same one are not versions of each
    /// other.</summary>
    public HashSet<string> Expand(IReadOnlySet<string> types) =>
        [.. types.SelectMany(Chain), .. upcasts.Keys.Where(older => Chain(older).Any(types.Contains))];

    private static string? NameOf(Type type) => type.GetCustomAttribute<EventTypeAttribute>(inherit: false)?.Name;

    private IEnumerable<string> Chain(string type)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        for (var next = type; next is not null && seen.Add(next); next = upcasts.GetValueOrDefault(next))
            yield return next;
    }
}
