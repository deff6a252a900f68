using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>
/// Hashes what an object holds: its public fields and its public properties that hold a value, by name, and so through what they hold. What
/// is null, zero or empty counts for nothing, so a member that is added later changes no hash; a nullable member counts unless it is null.
/// A type without such members is hashed by its text and JSON form. Members of kinds that have no lasting content (delegates, tasks,
/// streams) are left out. Made once for each type, by the source generator or by <see cref="ContentInspector"/>.
/// </summary>
internal static class ContentHash
{
    private const int MaxDepth = 16;
    private const int MaxLazy = 100_000;
    private const ulong GivenZero = 1;
    private static readonly ConditionalWeakTable<Type, Func<object, int, ulong>> s_boxed = [];

    /// <summary>Distinguishes sequences from other values: a retry may hold a list where the first try held an array.</summary>
    public const string Sequence = nameof(System.Collections.IEnumerable);

    /// <summary>Takes the hash of a type that the source generator has examined. One that was used before stays.</summary>
    /// <param name="hash">The hash.</param>
    /// <param name="name">Distinguishes the type from others where values are only known as objects; null for its own name.</param>
    public static void Add<T>(Func<T, int, ulong> hash, string? name = null)
    {
        Added<T>.Hash = hash;
        s_boxed.TryAdd(typeof(T), Boxed<T>(name ?? typeof(T).Name));
    }

    /// <summary>By the type that a value has when the program runs.</summary>
    public static ulong OfAny(object? value, int depth) => value is null || depth > MaxDepth ? 0
        : s_boxed.GetValue(value.GetType(), static type =>
            TypeReflection.IsSupported ? ContentInspector.Boxed(type) : throw TypeReflection.Missing(type))(value, depth);

    /// <summary>The hash of a type for values that the program has as objects.</summary>
    /// <param name="name">Distinguishes the type from others that such a value may have.</param>
    public static Func<object, int, ulong> Boxed<T>(string name)
    {
        var mixed = HashMix.Text(name);
        return (value, depth) => HashMix.Chain(mixed, Hasher<T>.Hash((T)value, depth));
    }

    /// <summary>One member of a type.</summary>
    public static Func<T, int, ulong> Member<T, TValue>(string name, Func<T, TValue> get)
    {
        var mixed = HashMix.Text(name);
        return (value, depth) => Hasher<TValue>.Hash(get(value), depth) is var hash and not 0 ? HashMix.Mix(HashMix.Chain(mixed, hash)) : 0;
    }

    /// <summary>An object, by all of its members.</summary>
    public static Func<T, int, ulong> OfMembers<T>(Func<T, int, ulong>[] members) => (value, depth) =>
    {
        if (value is null || depth > MaxDepth)
            return 0;
        if (!typeof(T).IsValueType && value.GetType() != typeof(T))
            return OfAny(value, depth + 1);
        var hash = 0UL;
        foreach (var member in members)
            hash += member(value, depth + 1);
        return HashMix.Mix(hash);
    };

    /// <summary>A zero that was given is another content than none.</summary>
    public static Func<T?, int, ulong> OfNullable<T>()
        where T : struct =>
        static (value, depth) => value is not { } given ? 0 : Hasher<T>.Hash(given, depth) is var hash and not 0 ? hash : GivenZero;

    public static Func<KeyValuePair<TKey, TValue>, int, ulong> OfPair<TKey, TValue>() =>
        static (pair, depth) => HashMix.Chain(Hasher<TKey>.Hash(pair.Key, depth + 1), Hasher<TValue>.Hash(pair.Value, depth + 1));

    /// <summary>The elements of a sequence.</summary>
    /// <param name="isOrdered">Whether their order counts; false for sets and dictionaries.</param>
    /// <param name="isLazy">Whether they may be without end.</param>
    public static Func<T, int, ulong> OfElements<T, TElement>(bool isOrdered, bool isLazy = false) => (value, depth) =>
    {
        if (value is not IEnumerable<TElement> elements || depth > MaxDepth)
            return 0;
        var hash = 0UL;
        foreach (var element in isLazy ? elements.Take(MaxLazy) : elements)
        {
            var next = HashMix.Chain(1, Hasher<TElement>.Hash(element, depth + 1));
            hash = isOrdered ? HashMix.Chain(hash, next) : hash + HashMix.Mix(next);
        }
        return hash;
    };

    /// <summary>An array of several dimensions.</summary>
    public static ulong OfGrid(Array? grid, int depth)
    {
        if (grid is null || depth > MaxDepth)
            return 0;
        var hash = 0UL;
        for (var dimension = 0; dimension < grid.Rank; dimension++)
            hash = HashMix.Chain(hash, (ulong)grid.GetLength(dimension));
        foreach (var element in grid)
            hash = HashMix.Chain(hash, OfAny(element, depth + 1));
        return hash;
    }

    private static Func<T, int, ulong> Build<T>()
    {
        if (LeafHashes.For<T>() is { } leaf)
            return (value, _) => leaf(value);
        if (typeof(T).IsEnum)
            return static (value, _) => HashMix.Mix(Bits(value));
        return Added<T>.Hash ?? (TypeReflection.IsSupported ? ContentInspector.Build<T>() : throw TypeReflection.Missing(typeof(T)));
    }

    private static ulong Bits<T>(T value) => Unsafe.SizeOf<T>() switch
    {
        1 => Unsafe.As<T, byte>(ref value),
        2 => Unsafe.As<T, ushort>(ref value),
        4 => Unsafe.As<T, uint>(ref value),
        _ => Unsafe.As<T, ulong>(ref value),
    };

    /// <summary>Made when it is first used, so that types may contain themselves.</summary>
    internal static class Hasher<T>
    {
        public static readonly Func<T, int, ulong> Hash = Build<T>();
    }

    private static class Added<T>
    {
        public static Func<T, int, ulong>? Hash { get; set; }
    }
}
