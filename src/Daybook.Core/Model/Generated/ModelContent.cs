using System.ComponentModel;
using Daybook.Core.Model;

namespace Daybook.Generated;

/// <summary>
/// Registers how to hash commands without reflection. The hash detects an id that is reused for a different command, and equals the hash
/// that reflection computes. For generated code.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ModelContent
{
    /// <summary>Registers a type that is hashed by its members.</summary>
    public static void Add<T>(params Func<T, int, ulong>[] members) => ContentHash.Add(ContentHash.OfMembers(members));

    /// <summary>Creates the hash function for one member of a type.</summary>
    /// <param name="name">The member's name.</param>
    /// <param name="read">The member's getter.</param>
    public static Func<T, int, ulong> Member<T, TValue>(string name, Func<T, TValue> read) => ContentHash.Member(name, read);

    /// <summary>Registers a base type whose values are hashed by their runtime type.</summary>
    public static void AddBase<T>() => ContentHash.Add<T>(static (value, depth) => ContentHash.OfAny(value, depth + 1));

    /// <summary>Registers hashing for a nullable value type.</summary>
    public static void AddNullable<T>()
        where T : struct => ContentHash.Add(ContentHash.OfNullable<T>());

    /// <summary>Registers hashing for a list, set or dictionary.</summary>
    /// <param name="isOrdered">Whether the order of the elements affects the hash.</param>
    public static void AddElements<T, TElement>(bool isOrdered) =>
        ContentHash.Add(ContentHash.OfElements<T, TElement>(isOrdered), ContentHash.Sequence);

    /// <summary>Registers hashing for a dictionary's key-value pairs.</summary>
    public static void AddPair<TKey, TValue>() => ContentHash.Add(ContentHash.OfPair<TKey, TValue>());
}
