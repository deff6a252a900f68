using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The last commands of a partition and where their records stand, in the order of the records: what makes a retry find its first outcome
/// (invariant J5). Bounded by count, so the same journal always gives the same window, after a restart too. Looked into for every command,
/// so it is a ring beside an index of one word a command. The ring is made of chunks, which are there as soon as they are needed:
/// it grows without being copied.
/// </summary>
internal sealed class CommandWindow(int capacity)
{
    private const int ChunkPlaces = 128;
    private const int InitialPlaces = 16;
    private readonly List<KeyValuePair<Guid, Location>[]> _ring = [];
    private PlaceIndex _index = new(InitialPlaces);
    private int _indexed = InitialPlaces;
    private int _oldest;
    private bool _isFilling;

    public int Count { get; private set; }

    /// <summary>How many commands were ever added: the number that the next one will have.</summary>
    public long Added { get; private set; }

    public Location? Find(CommandId id)
    {
        var hash = PlaceIndex.Hash(id.Value);
        for (var probe = _index.First(hash); probe.Place >= 0; probe = _index.Next(probe))
        {
            if (At(probe.Place) is var found && found.Key == id.Value)
                return found.Value;
        }
        return null;
    }

    /// <summary>A command will be looked up soon (<see cref="PlaceIndex.Prefetch"/>).</summary>
    public void Prefetch(CommandId id) => _index.Prefetch(PlaceIndex.Hash(id.Value));

    /// <summary>Adds a command that <see cref="Find"/> does not find.</summary>
    public void Add(CommandId id, Location location)
    {
        Added++;
        if (Count == capacity)
            DropOldest();
        var place = Wrapped(_oldest + Count++);
        if (place / ChunkPlaces == _ring.Count)
            _ring.Add(new KeyValuePair<Guid, Location>[ChunkPlaces]);
        At(place) = new(id.Value, location);
        if (!_isFilling)
            Index(id, place);
    }

    /// <summary>Commands will be added in bulk, each once, and looked up only after <see cref="EndFilling"/>:
    /// most of a long journal's never are.</summary>
    public void BeginFilling() => _isFilling = true;

    /// <summary>Makes what was added in bulk findable.</summary>
    public void EndFilling()
    {
        _isFilling = false;
        Reindex();
    }

    /// <summary>Oldest first.</summary>
    public IEnumerable<KeyValuePair<Guid, Location>> InOrder() => InOrder(Added - Count, Added);

    /// <summary>The commands of some numbers, as far as they are still here, oldest first.</summary>
    public IEnumerable<KeyValuePair<Guid, Location>> InOrder(long from, long before)
    {
        var oldest = Added - Count;
        for (var number = Math.Max(from, oldest); number < before; number++)
            yield return At(Wrapped(_oldest + (int)(number - oldest)));
    }

    private ref KeyValuePair<Guid, Location> At(int place) => ref _ring[(int)((uint)place / ChunkPlaces)][(uint)place % ChunkPlaces];

    private void Index(CommandId id, int place)
    {
        if (place >= _indexed)
            (_index, _indexed) = (_index.Doubled(), _indexed * 2);
        _index.Add(PlaceIndex.Hash(id.Value), place);
    }

    private void DropOldest()
    {
        var dropped = _oldest;
        _oldest = Wrapped(dropped + 1);
        Count--;
        if (_isFilling)
            return;
        _index.Remove(PlaceIndex.Hash(At(dropped).Key), dropped);
        _index.Prefetch(PlaceIndex.Hash(At(_oldest).Key)); // the next to be dropped
    }

    /// <summary>The place that a sum of two places stands for. Dividing would slow down a replay.</summary>
    private int Wrapped(int place) => place < capacity ? place : place - capacity;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Reindex()
    {
        _indexed = Math.Max(InitialPlaces, Count);
        _index = new PlaceIndex(_indexed);
        for (var i = 0; i < Count; i++)
        {
            var place = Wrapped(_oldest + i);
            _index.Add(PlaceIndex.Hash(At(place).Key), place);
        }
    }
}
