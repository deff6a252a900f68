using System.Buffers;
using System.Runtime.InteropServices;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The dirty heads of a table at one moment. They are taken in the owner's turn, and written outside of it.</summary>
internal sealed class HeadFlush
{
    private const int PlacesPerList = 128;

    private readonly HeadChanges.Log _changes;

    /// <param name="table">The table.</param>
    /// <param name="end">The <see cref="HeadRun.End"/>.</param>
    public HeadFlush(StreamTable table, JournalOffset end)
    {
        (_changes, End, Heads) = (table.Changes.Capture(), end, new(table.Changes.Heads));
        foreach (var head in _changes.Heads())
        {
            var hot = head.Hot is { IsLoaded: true } loaded ? loaded : null;
            Heads.Add(new CapturedHead(head.Name, head.Change, hot?.Model, hot?.State) { Head = head.Stored });
        }
    }

    public JournalOffset End { get; }

    /// <summary>The number of the last change in it.</summary>
    public long Last => _changes.Last;

    public List<CapturedHead> Heads { get; }

    public async ValueTask WriteAsync(HeadRunWriter writer, CancellationToken cancellationToken)
    {
        var (key, places) = (new byte[HeadKeys.MostBytes], new List<(long Version, Location At)>());
        var sorted = new SortedKeys(Heads);
        foreach (var index in sorted.Order)
        {
            writer.Add(sorted[index], Heads[index].Head);
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
        foreach (var stream in sorted.Order.Select(index => Heads[index]).Where(stream => stream.Head.Version > PlaceList.ShortStream))
        {
            places.Clear();
            _changes.PlacesOf(stream.Change, places);
            for (var first = 0; first < places.Count; first += PlacesPerList)
            {
                var list = CollectionsMarshal.AsSpan(places).Slice(first, Math.Min(PlacesPerList, places.Count - first));
                writer.Add(HeadKeys.OfPlaces(stream.Name, list[^1].Version, key), list);
            }
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The keys of the heads in one buffer. Sorting the names themselves would miss the CPU's cache at each comparison.</summary>
    private sealed class SortedKeys
    {
        private readonly ArrayBufferWriter<byte> _keys;
        private readonly int[] _starts;

        public SortedKeys(List<CapturedHead> heads)
        {
            _keys = new(HeadKeys.MostBytes + (heads is [var first, ..] ? heads.Count * first.Name.Length : 0));
            (_starts, Order) = (new int[heads.Count + 1], [.. Enumerable.Range(0, heads.Count)]);
            for (var i = 0; i < heads.Count; i++)
            {
                _keys.Advance(HeadKeys.OfHead(heads[i].Name, _keys.GetSpan(HeadKeys.MostBytes)).Length);
                _starts[i + 1] = _keys.WrittenCount;
            }
            Array.Sort(Order, (one, other) => this[one].SequenceCompareTo(this[other]));
        }

        /// <summary>The indexes of the heads, by key.</summary>
        public int[] Order { get; }

        public ReadOnlySpan<byte> this[int index] => _keys.WrittenSpan[_starts[index].._starts[index + 1]];
    }
}

/// <summary>A head on its way into a run.</summary>
/// <param name="Name">The stream.</param>
/// <param name="Change">The number of its last change.</param>
/// <param name="Model">What folded its cached state.</param>
/// <param name="State">That state; null if there is none.</param>
internal sealed record CapturedHead(string Name, long Change, AggregateModel? Model, object? State)
{
    public StoredHead Head { get; set; }
}
