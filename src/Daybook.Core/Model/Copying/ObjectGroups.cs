namespace Daybook.Core.Model;

/// <summary>
/// Tells which places in code may refer to the same object. A place is a field, or an instruction that creates an object. Two places are
/// in one group once a value has moved between them.
/// </summary>
internal sealed class ObjectGroups
{
    /// <summary>The place of values that come from code that is not read. They may be any object.</summary>
    public static readonly object Anywhere = new();

    private readonly Dictionary<object, object> _parents = [];

    /// <summary>Grows whenever two groups become one.</summary>
    public int Joins => _parents.Count;

    /// <returns>One of the places; null if both are null.</returns>
    public object? Join(object? one, object? other)
    {
        if (one is not null && other is not null && !RootOf(one).Equals(RootOf(other)))
            _parents[RootOf(one)] = RootOf(other);
        return one ?? other;
    }

    /// <summary>Null stands for an argument of the first method, which may be any object.</summary>
    public bool MayBeSame(object? one, object? other) => IsAny(one) || IsAny(other) || RootOf(one!).Equals(RootOf(other!));

    private bool IsAny(object? place) => place is null || RootOf(place).Equals(RootOf(Anywhere));

    private object RootOf(object place)
    {
        while (_parents.TryGetValue(place, out var parent))
            place = parent;
        return place;
    }
}
