using System.ComponentModel;
using Daybook.Core.Model;

namespace Daybook.Generated;

/// <summary>
/// Takes what the types of commands hold. A hash of it distinguishes two commands under one id, and is the same that reflection leads to.
/// For generated code.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ModelContent
{
    /// <summary>An object, by its members.</summary>
    public static void Add<T>(params Func<T, int, ulong>[] members) => ContentHash.Add(ContentHash.OfMembers(members));

    /// <summary>One member of an object.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="read">Reads it.</param>
    public static Func<T, int, ulong> Member<T, TValue>(string name, Func<T, TValue> read) => ContentHash.Member(name, read);

    /// <summary>A base type, whose values are hashed by the types that they have.</summary>
    public static void AddBase<T>() => ContentHash.Add<T>(static (value, depth) => ContentHash.OfAny(value, depth + 1));

    /// <summary>A value that may be absent.</summary>
    public static void AddNullable<T>()
        where T : struct => ContentHash.Add(ContentHash.OfNullable<T>());

    /// <summary>A list, set or dictionary.</summary>
    /// <param name="isOrdered">Whether the order counts.</param>
    public static void AddElements<T, TElement>(bool isOrdered) =>
        ContentHash.Add(ContentHash.OfElements<T, TElement>(isOrdered), ContentHash.Sequence);

    /// <summary>An element of a dictionary.</summary>
    public static void AddPair<TKey, TValue>() => ContentHash.Add(ContentHash.OfPair<TKey, TValue>());
}
