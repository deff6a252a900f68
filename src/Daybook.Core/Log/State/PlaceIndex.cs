using System.Numerics;
using System.Runtime.InteropServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Finds places of an array by the hash of what stands there: open addressing with linear probing, at most 3/4 full. A slot holds hash and
/// place, so neither a miss nor a removal looks at the array.
/// </summary>
internal sealed class PlaceIndex
{
    private const int SlotsPerCacheLine = 8;

    private static readonly ulong s_seed = (ulong)HashCode.Combine(0) << 32 | 0x9E3779B1;
    private readonly ulong[] _slots; // hash << 32 | place + 1; 0 when empty
    private readonly int _shift;
    private int _swept;

    public PlaceIndex(int places)
    {
        var size = BitOperations.RoundUpToPowerOf2((uint)places * 2);
        _slots = new ulong[size];
        _shift = 32 - BitOperations.Log2(size);
    }

    /// <summary>How many places it takes. That is more than were asked for, so a window can exceed its capacity a little.</summary>
    public int Capacity => _slots.Length / 4 * 3;

    public long Bytes => (long)_slots.Length * sizeof(ulong);

    /// <summary>Where a search stands.</summary>
    /// <param name="Hash">What is searched for.</param>
    /// <param name="Slot">The slot looked at.</param>
    /// <param name="Place">A place whose key has that hash; -1 when there is none any more.</param>
    public readonly record struct Probe(uint Hash, int Slot, int Place);

    /// <summary>Depends on a seed of the process: ids come from clients, which must not be able to choose what collides.</summary>
    public static uint Hash(Guid id)
    {
        var words = MemoryMarshal.Cast<Guid, ulong>(new ReadOnlySpan<Guid>(in id));
        var mixed = (words[0] ^ s_seed) * 0x9E3779B97F4A7C15 ^ words[1];
        mixed = (mixed ^ (mixed >> 32)) * 0xD6E8FEB86659FD93;
        return (uint)(mixed >> 32);
    }

    public Probe First(uint hash) => Search(hash, (int)(hash >> _shift));

    public Probe Next(Probe probe) => Search(probe.Hash, (probe.Slot + 1) & (_slots.Length - 1));

    /// <summary>Prefetches the slots of a hash that will be searched for soon. A search often continues in the next cache line.</summary>
    public void Prefetch(uint hash)
    {
        var slot = (int)(hash >> _shift);
        CacheHint.Prefetch(ref _slots[slot]);
        CacheHint.Prefetch(ref _slots[(slot + SlotsPerCacheLine - 1) & (_slots.Length - 1)]);
    }

    public void Add(uint hash, int place)
    {
        var slot = (int)(hash >> _shift);
        while (_slots[slot] != 0)
            slot = (slot + 1) & (_slots.Length - 1);
        _slots[slot] = Word(hash, place);
    }

    /// <summary>Removes what was added, and closes the gap.</summary>
    public void Remove(uint hash, int place)
    {
        var word = Word(hash, place);
        var gap = (int)(hash >> _shift);
        while (_slots[gap] != word)
            gap = (gap + 1) & (_slots.Length - 1);
        Close(gap);
    }

    /// <summary>
    /// Removes the places that are not in use from the next few slots, in a circle. That reads memory in order, whereas
    /// <see cref="Remove"/> waits for it each time.
    /// </summary>
    /// <returns>How many were removed.</returns>
    public int Sweep(int slots, PlaceRange inUse)
    {
        var (words, slot, removed) = (_slots, _swept, 0);
        for (; slots > 0; slots--, slot = (slot + 1) & (words.Length - 1))
        {
            for (; words[slot] is var word && (word != 0) & !inUse.Contains((int)(uint)word - 1); removed++)
                Close(slot);
        }
        _swept = slot;
        return removed;
    }

    /// <summary>An index of the same places with room for twice as many.</summary>
    public PlaceIndex Doubled()
    {
        var larger = new PlaceIndex(_slots.Length);
        foreach (var word in _slots)
        {
            if (word != 0)
                larger.Add((uint)(word >> 32), (int)(uint)word - 1);
        }
        return larger;
    }

    private static ulong Word(uint hash, int place) => ((ulong)hash << 32) | (uint)(place + 1);

    private void Close(int gap)
    {
        for (var next = (gap + 1) & (_slots.Length - 1); _slots[next] != 0; next = (next + 1) & (_slots.Length - 1))
        {
            var home = (int)((uint)(_slots[next] >> 32) >> _shift);
            if (((next - home) & (_slots.Length - 1)) < ((next - gap) & (_slots.Length - 1)))
                continue;
            _slots[gap] = _slots[next];
            gap = next;
        }
        _slots[gap] = 0;
    }

    private Probe Search(uint hash, int slot)
    {
        for (ulong word; (word = _slots[slot]) != 0; slot = (slot + 1) & (_slots.Length - 1))
        {
            if ((uint)(word >> 32) == hash)
                return new Probe(hash, slot, (int)(uint)word - 1);
        }
        return new Probe(hash, slot, -1);
    }
}

/// <summary>Consecutive places, which start again at zero after <see cref="Mask"/>.</summary>
internal readonly record struct PlaceRange(int First, int Count)
{
    public const int Mask = (1 << 30) - 1;

    public bool Contains(int place) => ((place - First) & Mask) < Count;
}
