using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Model;

/// <summary>A kind of hash table of .NET. A copy of a key may have another hash code, so the copied table may have to be rebuilt.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal abstract class HashedCollection
{
    private static readonly Type[] s_sets = [typeof(HashSet<>), typeof(ImmutableHashSet<>), typeof(FrozenSet<>)];

    private static readonly Type[] s_dictionaries =
    [
        typeof(Dictionary<,>), typeof(ConcurrentDictionary<,>), typeof(OrderedDictionary<,>), typeof(ImmutableDictionary<,>),
        typeof(FrozenDictionary<,>),
    ];

    public abstract Type Key { get; }

    /// <returns>Null for any other type.</returns>
    public static HashedCollection? Of(Type type)
    {
        foreach (var each in StoredMembers.Hierarchy(type))
        {
            var definition = CodeOrigin.DefinitionOf(each);
            var kind = s_sets.Contains(definition) ? typeof(OfSet<>)
                : s_dictionaries.Contains(definition) ? typeof(OfDictionary<,>)
                : definition == typeof(Lookup<,>) ? typeof(OfLookup<,>)
                : null;
            if (kind is not null)
                return (HashedCollection)Activator.CreateInstance(kind.MakeGenericType(each.GenericTypeArguments))!;
        }
        return type.IsAssignableTo(typeof(Hashtable)) ? new OfHashtable() : null;
    }

    /// <summary>Rebuilds a complete copy in place, if one of its keys has another hash code than the original's.</summary>
    public abstract void Rehash(object original, object copy);

    /// <summary>False if a key was changed after it was added.</summary>
    public abstract bool FindsItsKeys(object collection);

    private static bool HashAlike<T>(IEnumerable<T> originals, IEnumerable<T> copies, IEqualityComparer<T> comparer) =>
        originals.Zip(copies).All(pair => pair.First is null || comparer.GetHashCode(pair.First) == comparer.GetHashCode(pair.Second!));

    /// <summary>Other copied objects already refer to the immutable collection, so it takes the fields of the rebuilt one.</summary>
    private static void Overwrite(object copy, object rebuilt)
    {
        if (copy.GetType() != rebuilt.GetType())
            throw CannotCopy(copy);
        foreach (var field in StoredMembers.Fields(copy.GetType()))
            field.SetValue(copy, field.GetValue(rebuilt));
    }

    private static DaybookException CannotCopy(object collection) => new(ErrorCode.HandlerFailed,
        $"A '{collection.GetType()}' in a state cannot be copied, because its keys are mutable objects. Use a Dictionary or a HashSet.");

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private sealed class OfSet<T> : HashedCollection
    {
        public override Type Key => typeof(T);

        public override void Rehash(object original, object copy)
        {
            var set = (ISet<T>)copy;
            var comparer = (copy as HashSet<T>)?.Comparer ?? (copy as FrozenSet<T>)?.Comparer ?? ((ImmutableHashSet<T>)copy).KeyComparer;
            if (HashAlike((ISet<T>)original, set, comparer))
                return;
            T[] items = [.. set];
            if (copy is not HashSet<T> mutable)
            {
                Overwrite(copy, copy is FrozenSet<T> ? items.ToFrozenSet(comparer) : items.ToImmutableHashSet(comparer));
                return;
            }
            mutable.Clear();
            mutable.UnionWith(items);
        }

        public override bool FindsItsKeys(object collection) => ((ISet<T>)collection).All(((ISet<T>)collection).Contains);
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private sealed class OfDictionary<TKey, TValue> : HashedCollection
        where TKey : notnull
    {
        public override Type Key => typeof(TKey);

        public override void Rehash(object original, object copy)
        {
            var table = (IDictionary<TKey, TValue>)copy;
            var comparer = ComparerOf(copy);
            if (HashAlike(KeysOf(original), KeysOf(copy), comparer))
                return;
            List<KeyValuePair<TKey, TValue>> pairs = [.. table];
            if (copy is ImmutableDictionary<TKey, TValue> immutable)
            {
                Overwrite(copy, immutable.Clear().AddRange(pairs));
            }
            else if (copy is FrozenDictionary<TKey, TValue>)
            {
                Overwrite(copy, pairs.ToFrozenDictionary(comparer));
            }
            else
            {
                table.Clear();
                pairs.ForEach(table.Add);
            }
        }

        public override bool FindsItsKeys(object collection) => KeysOf(collection).All(((IDictionary<TKey, TValue>)collection).ContainsKey);

        /// <summary>The property <c>Keys</c> would write to the cached original.</summary>
        private static IEnumerable<TKey> KeysOf(object table) => ((IDictionary<TKey, TValue>)table).Select(pair => pair.Key);

        private static IEqualityComparer<TKey> ComparerOf(object table) => table switch
        {
            Dictionary<TKey, TValue> plain => plain.Comparer,
            ConcurrentDictionary<TKey, TValue> concurrent => concurrent.Comparer,
            OrderedDictionary<TKey, TValue> ordered => ordered.Comparer,
            FrozenDictionary<TKey, TValue> frozen => frozen.Comparer,
            _ => ((ImmutableDictionary<TKey, TValue>)table).KeyComparer,
        };
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private sealed class OfLookup<TKey, TValue> : HashedCollection
    {
        public override Type Key => typeof(TKey);

        public override void Rehash(object original, object copy)
        {
            if (FindsItsKeys(original) && !FindsItsKeys(copy))
                throw CannotCopy(copy);
        }

        public override bool FindsItsKeys(object collection) =>
            ((ILookup<TKey, TValue>)collection).All(group => ((ILookup<TKey, TValue>)collection).Contains(group.Key));
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private sealed class OfHashtable : HashedCollection
    {
        public override Type Key => typeof(object);

        public override void Rehash(object original, object copy)
        {
            if (FindsItsKeys(copy))
                return;
            var table = (Hashtable)copy;
            var entries = table.Cast<DictionaryEntry>().ToList();
            table.Clear();
            entries.ForEach(entry => table[entry.Key] = entry.Value);
        }

        public override bool FindsItsKeys(object collection) =>
            ((Hashtable)collection).Cast<DictionaryEntry>().All(entry => ((Hashtable)collection).ContainsKey(entry.Key));
    }
}
