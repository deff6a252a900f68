using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The last commands of a partition and where their records are, in the order of the records: the newest level of what makes a retry find
/// its first outcome (invariant J5). A replay keeps a fixed number of them. An owner keeps more until the <see cref="CommandIndex"/> has
/// them. Every command is looked up here, so it is a ring of chunks next to a hash table with one word per command.
/// </summary>
internal sealed class CommandWindow(int capacity)
{
    private const int ChunkPlaces = CommandChunk.Places;

    /// <summary>A command that has left stays in the table until a sweep comes by. Such commands fill a sixteenth of it.</summary>
    private const int SweptPerCommand = 8;

    private const int LeastPlaces = 16;

    /// <summary>A table with room for more than this many times the window is built again. A new one has less.</summary>
    private const int MostRoom = 4;

    private CommandChunk?[] _ring = new CommandChunk?[1];
    private CommandChunk? _spare;
    private PlaceIndex _index = new(LeastPlaces);
    private int _stale;
    private long _released = long.MaxValue;
    private bool _isFilling;

    /// <summary>How many commands it keeps at least.</summary>
    public int Capacity { get; private set; } = capacity;

    public int Count => (int)(Added - Oldest);

    /// <summary>The number of the oldest command that is still here.</summary>
    public long Oldest { get; private set; }

    /// <summary>How many commands were ever added: the number that the next one will have.</summary>
    public long Added { get; private set; }

    /// <summary>How many commands were not released yet; negative unless it holds them.</summary>
    public long Held => Added - _released;

    /// <summary>Its memory. Other threads read an approximate value.</summary>
    public long Bytes => ((long)Count * CommandChunk.BytesPerPlace) + _index.Bytes;

    /// <summary>Is called with each id that leaves.</summary>
    public Action<Guid>? Dropped { get; set; }

    private PlaceRange Places => new(PlaceOf(Oldest), Count);

    public Location? Find(CommandId id)
    {
        var hash = PlaceIndex.Hash(id.Value);
        for (var probe = _index.First(hash); probe.Place >= 0; probe = _index.Next(probe))
        {
            if (Places.Contains(probe.Place) && IdOf(probe.Place) == id.Value)
                return LocationOf(probe.Place);
        }
        return null;
    }

    /// <summary>The last record with an id that may have several, as the key of a <see cref="ClaimRecord"/> does.</summary>
    public Location? FindLatest(CommandId id)
    {
        var places = Places;
        var latest = -1;
        for (var probe = _index.First(PlaceIndex.Hash(id.Value)); probe.Place >= 0; probe = _index.Next(probe))
        {
            if (places.Contains(probe.Place) && IdOf(probe.Place) == id.Value)
                latest = Math.Max(latest, (probe.Place - places.First) & PlaceRange.Mask);
        }
        return latest < 0 ? null : LocationOf(Oldest + latest);
    }

    /// <summary>The record of the command with a number, which must still be here.</summary>
    public Location LocationOf(long number) => ChunkAt(number).LocationAt(WithinChunk(number));

    /// <summary>A command will be looked up soon (<see cref="PlaceIndex.Prefetch"/>).</summary>
    public void Prefetch(CommandId id) => _index.Prefetch(PlaceIndex.Hash(id.Value));

    /// <summary>Adds a command that <see cref="Find"/> does not find, or a claim.</summary>
    public void Add(CommandId id, Location location)
    {
        if (Count >= Capacity && Oldest < _released)
            DropOldest();
        if (Added % ChunkPlaces == 0)
            AddChunk();
        ChunkAt(Added).Set(WithinChunk(Added), id.Value, location);
        if (!_isFilling)
            Index(id.Value);
        Added++;
    }

    /// <summary>The commands from a number on leave only after <see cref="Release"/>.</summary>
    public void Hold(long from) => _released = from;

    /// <summary>Lets the commands before a number leave, as far as they exceed the capacity.</summary>
    public void Release(long before)
    {
        _released = Math.Max(_released, before);
        while (Count > Capacity && Oldest < _released)
            DropOldest();
        if (_index.Capacity / MostRoom > Math.Max(Math.Max(Count, Capacity), LeastPlaces))
            BuildIndex();
    }

    /// <summary>Changes the capacity of a window that holds its commands. Those that were not released stay.</summary>
    public void Resize(int commands)
    {
        Capacity = commands;
        Release(_released);
    }

    /// <summary>Commands will be added in bulk, each once, and looked up only after <see cref="EndFilling"/>:
    /// most of a long journal's never are.</summary>
    public void BeginFilling() => _isFilling = true;

    /// <summary>Makes what was added in bulk findable.</summary>
    public void EndFilling()
    {
        _isFilling = false;
        BuildIndex();
    }

    /// <summary>Oldest first.</summary>
    public IEnumerable<KeyValuePair<Guid, Location>> InOrder() => InOrder(Oldest, Added);

    /// <summary>The commands of some numbers, as far as they are still here, oldest first.</summary>
    public IEnumerable<KeyValuePair<Guid, Location>> InOrder(long from, long before)
    {
        for (var number = Math.Max(from, Oldest); number < before; number++)
            yield return new(IdOf(number), LocationOf(number));
    }

    private static int PlaceOf(long number) => (int)(number & PlaceRange.Mask);

    private static int ChunkOf(long number, int chunks) => (int)((ulong)number / ChunkPlaces) & (chunks - 1);

    private static int WithinChunk(long number) => (int)((ulong)number % ChunkPlaces);

    private CommandChunk ChunkAt(long number) => _ring[ChunkOf(number, _ring.Length)]!;

    private Guid IdOf(long number) => ChunkAt(number).IdAt(WithinChunk(number));

    private void AddChunk()
    {
        if (_ring[ChunkOf(Added, _ring.Length)] is not null)
        {
            var larger = new CommandChunk?[_ring.Length * 2];
            for (var number = Oldest - Oldest % ChunkPlaces; number < Added; number += ChunkPlaces)
                larger[ChunkOf(number, larger.Length)] = _ring[ChunkOf(number, _ring.Length)];
            _ring = larger;
        }
        (_ring[ChunkOf(Added, _ring.Length)], _spare) = (_spare ?? new CommandChunk(), null);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void BuildIndex()
    {
        _stale = 0;
        _index = new PlaceIndex(Math.Max(LeastPlaces, Count));
        for (var number = Oldest; number < Added; number++)
            _index.Add(PlaceIndex.Hash(IdOf(number)), PlaceOf(number));
    }

    private void Index(Guid added)
    {
        if (_stale > 0)
            _stale -= _index.Sweep(SweptPerCommand, Places);
        if (Count + _stale >= _index.Capacity)
            _index = _index.Doubled();
        _index.Add(PlaceIndex.Hash(added), PlaceOf(Added));
    }

    private void DropOldest()
    {
        var dropped = Oldest++;
        Dropped?.Invoke(IdOf(dropped));
        _stale += _isFilling ? 0 : 1;
        if (Oldest % ChunkPlaces == 0)
            (_spare, _ring[ChunkOf(dropped, _ring.Length)]) = (_ring[ChunkOf(dropped, _ring.Length)], null);
    }
}
