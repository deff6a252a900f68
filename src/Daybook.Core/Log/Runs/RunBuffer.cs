using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Collects the items of a new run in any order, and sorts them. They are kept in parts by the first bits of their hashes, so each part is
/// sorted within the processor's cache, and no large array stays in the pool.
/// </summary>
internal sealed class RunBuffer : IDisposable
{
    private const int PartBits = 6;

    private readonly Part[] _parts = new Part[1 << PartBits];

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
        var slot = new Slot(hash, offset.Value << 1 | (isPermanent ? 1L : 0), valueStart, Values.Length - valueStart);
        _parts[hash >> (64 - PartBits)].Add(slot);
        Count++;
    }

    public async ValueTask WriteAsync(RunWriter writer, CancellationToken cancellationToken)
    {
        for (var part = 0; part < _parts.Length; part++)
        {
            _parts[part].Sort();
            for (var next = 0; (next = WriteUntilBusy(writer, _parts[part].Slots, next)) < _parts[part].Slots.Length;)
                await writer.DrainAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        foreach (ref var part in _parts.AsSpan())
            part.Clear();
        Values.Dispose();
    }

    private int WriteUntilBusy(RunWriter writer, ReadOnlySpan<Slot> slots, int next)
    {
        var values = Values.WrittenMemory;
        for (; next < slots.Length && !writer.IsBusy; next++)
        {
            var (hash, place, start, length) = slots[next];
            writer.Add(new RunItem(hash, new JournalOffset(place >> 1), (place & 1) != 0, values.Slice(start, length)));
        }
        return next;
    }

    private readonly record struct Slot(ulong Hash, long Place, int ValueStart, int ValueLength);

    private struct Part
    {
        private Slot[]? _slots;
        private int _count;

        public readonly ReadOnlySpan<Slot> Slots => _slots.AsSpan(0, _count);

        public void Add(in Slot slot)
        {
            if (_slots is null || _count == _slots.Length)
            {
                var larger = BufferPool<Slot>.Instance.Rent(Math.Max(_count * 2, 256));
                Slots.CopyTo(larger);
                Replace(larger);
            }
            _slots![_count++] = slot;
        }

        /// <summary>The hashes are uniform, so a counting sort by their range leaves each item within a few places of its own.</summary>
        public void Sort()
        {
            if (_count < 2)
                return;
            var ranges = _count * 2;
            var (starts, sorted) = (BufferPool<int>.Instance.Rent(ranges + 1), BufferPool<Slot>.Instance.Rent(_count));
            starts.AsSpan(0, ranges + 1).Clear();
            foreach (ref readonly var slot in Slots)
                starts[RunLayout.RangeOf(slot.Hash << PartBits, ranges) + 1]++;
            for (var i = 1; i <= ranges; i++)
                starts[i] += starts[i - 1];
            foreach (ref readonly var slot in Slots)
                sorted[starts[RunLayout.RangeOf(slot.Hash << PartBits, ranges)]++] = slot;
            for (var i = 1; i < _count; i++)
            {
                for (var at = i; at > 0 && sorted[at - 1].Hash > sorted[at].Hash; at--)
                    (sorted[at - 1], sorted[at]) = (sorted[at], sorted[at - 1]);
            }
            BufferPool<int>.Instance.Return(starts);
            Replace(sorted);
        }

        public void Clear()
        {
            Replace(null);
            _count = 0;
        }

        private void Replace(Slot[]? slots)
        {
            if (_slots is not null)
                BufferPool<Slot>.Instance.Return(_slots);
            _slots = slots;
        }
    }
}
