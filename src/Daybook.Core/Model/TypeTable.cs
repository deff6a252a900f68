using System.Numerics;

namespace Daybook.Core.Model;

/// <summary>
/// A fixed map of runtime types, for the lookups that every command makes. It hashes the handle of a type, whereas a dictionary calls into
/// the runtime for a hash code.
/// </summary>
internal sealed class TypeTable<TValue>
    where TValue : class
{
    private readonly KeyValuePair<Type, TValue>[] _slots; // linear probing; less than half are taken

    public TypeTable(IReadOnlyDictionary<Type, TValue> entries)
    {
        (Keys, Values) = ([.. entries.Keys], [.. entries.Values]);
        _slots = new KeyValuePair<Type, TValue>[BitOperations.RoundUpToPowerOf2(((uint)entries.Count * 2) + 1)];
        foreach (var entry in entries)
            _slots[SlotOf(entry.Key)] = entry;
    }

    public IReadOnlyList<Type> Keys { get; }

    public IReadOnlyList<TValue> Values { get; }

    /// <exception cref="KeyNotFoundException">The type has no entry.</exception>
    public TValue this[Type type] => Find(type) ?? throw new KeyNotFoundException($"The type '{type}' is not registered.");

    /// <returns>Null if the type has no entry.</returns>
    public TValue? Find(Type type) => _slots[SlotOf(type)].Value;

    private int SlotOf(Type type)
    {
        var (slots, mask) = (_slots, _slots.Length - 1);
        var slot = (int)(((ulong)type.TypeHandle.Value * 0x9E3779B97F4A7C15) >> 40) & mask;
        while (slots[slot].Key is { } key && !ReferenceEquals(key, type))
            slot = (slot + 1) & mask;
        return slot;
    }
}
