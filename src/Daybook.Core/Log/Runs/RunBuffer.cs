using System.Buffers;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Collects the items of a new run in any order, and sorts them. Its arrays are pooled, since they are large.</summary>
internal sealed class RunBuffer : IDisposable
{
    private Slot[] _slots = ArrayPool<Slot>.Shared.Rent(1024);

    public int Count { get; private set; }

    /// <summary>The value of the next item is written here before <see cref="Add"/>.</summary>
    public RecordEncoder Values { get; } = new();

    /// <summary>The approximate size of the items in a run.</summary>
    public long Bytes => (long)Count * RunLayout.ItemBytes + Values.Length;

    /// <param name="hash">The hash of the key.</param>
    /// <param name="offset">The record.</param>
    /// <param name="isPermanent">See <see cref="RunItem.IsPermanent"/>.</param>
    /// <param name="valueStart">Where the value begins in <see cref="Values"/>. It ends where they end.</param>
    public void Add(ulong hash, JournalOffset offset, bool isPermanent, int valueStart)
    {
        if (Count == _slots.Length)
        {
            var larger = ArrayPool<Slot>.Shared.Rent(Count * 2);
            _slots.CopyTo(larger, 0);
            Replace(larger);
        }
        _slots[Count++] = new Slot(hash, offset.Value << 1 | (isPermanent ? 1L : 0), valueStart, Values.Length - valueStart);
    }

    public async ValueTask WriteAsync(RunWriter writer, CancellationToken cancellationToken)
    {
        Sort();
        for (var next = 0; (next = WriteUntilBusy(writer, next)) < Count;)
            await writer.DrainAsync(cancellationToken).ConfigureAwait(false);
    }

    public void Dispose()
    {
        Replace([]);
        Values.Dispose();
    }

    private int WriteUntilBusy(RunWriter writer, int next)
    {
        var values = Values.WrittenMemory;
        for (; next < Count && !writer.IsBusy; next++)
        {
            var (hash, place, start, length) = _slots[next];
            writer.Add(new RunItem(hash, new JournalOffset(place >> 1), (place & 1) != 0, values.Slice(start, length)));
        }
        return next;
    }

    /// <summary>The hashes are uniform, so a counting sort by their range leaves each item within a few places of its own.</summary>
    private void Sort()
    {
        var ranges = Count / 2 + 1;
        var (starts, sorted) = (ArrayPool<int>.Shared.Rent(ranges + 1), ArrayPool<Slot>.Shared.Rent(Math.Max(Count, 1)));
        starts.AsSpan(0, ranges + 1).Clear();
        foreach (ref readonly var slot in _slots.AsSpan(0, Count))
            starts[RunLayout.RangeOf(slot.Hash, ranges) + 1]++;
        for (var i = 1; i <= ranges; i++)
            starts[i] += starts[i - 1];
        foreach (ref readonly var slot in _slots.AsSpan(0, Count))
            sorted[starts[RunLayout.RangeOf(slot.Hash, ranges)]++] = slot;
        for (var i = 1; i < Count; i++)
        {
            for (var at = i; at > 0 && sorted[at - 1].Hash > sorted[at].Hash; at--)
                (sorted[at - 1], sorted[at]) = (sorted[at], sorted[at - 1]);
        }
        ArrayPool<int>.Shared.Return(starts);
        Replace(sorted);
    }

    private void Replace(Slot[] slots)
    {
        ArrayPool<Slot>.Shared.Return(_slots);
        _slots = slots;
    }

    private readonly record struct Slot(ulong Hash, long Place, int ValueStart, int ValueLength);
}
