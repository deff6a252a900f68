using System.Runtime.CompilerServices;
using System.Text;

namespace Daybook.Core.Log;

/// <summary>
/// The heads that a partition has in memory, found by text or by UTF-8 without making a string. A writer's table has the heads that are
/// dirty or in use, and the <see cref="HeadIndex"/> has the others. A reader's table keeps all that it has replayed.
/// </summary>
internal sealed class StreamTable
{
    private const int InitialPlaces = 16;

    /// <summary>A table of this size is not worth compacting.</summary>
    private const int SmallPlaces = 4096;

    private readonly Stack<int> _unused = [];
    private StreamHead?[] _heads = new StreamHead?[InitialPlaces];
    private PlaceIndex _index = new(InitialPlaces);
    private CapturedHead[]? _spareCapture;

    public HeadChanges Changes { get; } = new();

    /// <summary>Whether its changes go into runs.</summary>
    public bool IsTracked => Changes.Limit > 0;

    /// <summary>Whether a stream that it lacks may be in a run. New heads are then unresolved.</summary>
    public bool IsPartial { get; set; }

    /// <summary>The places that are or were taken; a stream that comes later may take one of them.</summary>
    public int Places { get; private set; }

    public int Count => Places - _unused.Count;

    public IEnumerable<StreamHead> All => _heads.Take(Places).OfType<StreamHead>();

    public StreamHead? Find(ReadOnlySpan<char> name) => PlaceOf(name, Hash(name)) is var place and >= 0 ? _heads[place] : null;

    public StreamHead GetOrAdd(string name)
    {
        var hash = Hash(name);
        return PlaceOf(name, hash) is var place and >= 0 ? _heads[place]! : Add(name, hash);
    }

    [SkipLocalsInit]
    public StreamHead GetOrAdd(ReadOnlySpan<byte> utf8)
    {
        Span<char> buffer = stackalloc char[StreamId.MaxLength];
        var name = buffer[..Decode(utf8, buffer)];
        return GetOrAdd(name, Hash(name));
    }

    /// <param name="name">The name.</param>
    /// <param name="hash">Its <see cref="Hash"/>.</param>
    public StreamHead GetOrAdd(ReadOnlySpan<char> name, uint hash) =>
        PlaceOf(name, hash) is var place and >= 0 ? _heads[place]! : Add(name.ToString(), hash);

    /// <summary>A stream whose name has this hash, which is nearly always the only one; null when there is none.</summary>
    public StreamHead? Likely(uint hash) => _index.First(hash).Place is var place and >= 0 ? _heads[place] : null;

    /// <inheritdoc cref="PlaceIndex.Prefetch"/>
    public void Prefetch(uint hash) => _index.Prefetch(hash);

    /// <summary>Reads a name from a journal record.</summary>
    /// <returns>The number of characters.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Decode(ReadOnlySpan<byte> utf8, Span<char> name) =>
        utf8.Length <= StreamId.MaxLength * 3 && Encoding.UTF8.TryGetChars(utf8, name[..StreamId.MaxLength], out var length)
            ? length
            : throw TooLong(utf8.Length);

    /// <summary>The first heads of a range that the runs do not have as they are now, in the order of their names.</summary>
    public List<NamedHead> Unstored(NameRange range) =>
    [
        .. All.Where(head => IsDirty(head) && !head.IsEmpty && range.Includes(head.Name)).OrderBy(head => head.Name, HeadKeys.Order)
            .Take(range.Most).Select(head => new NamedHead(head.Name, head.Stored)),
    ];

    /// <summary>Notes that the runs have the changes up to a number, and removes the idle heads that have no later one.</summary>
    public void Release(long last)
    {
        IsPartial |= last > 0;
        Changes.Release(last, Forget);
    }

    /// <summary>Removes a head unless it is locked, dirty or cached. One without events is always removed once it is free.</summary>
    public void Forget(StreamHead head)
    {
        if (head.IsLocked || (!head.IsEmpty && (IsDirty(head) || (head.Hot is not null && head.IsResolved))))
            return;
        var hash = Hash(head.Name);
        if (PlaceOf(head.Name, hash) is not (var place and >= 0) || _heads[place] != head)
            return;
        _index.Remove(hash, place);
        _heads[place] = null;
        _unused.Push(place);
    }

    /// <summary>An array with room for the dirty heads. The table keeps one between flushes, so it is freed with the partition.</summary>
    public CapturedHead[] RentCapture() => Interlocked.Exchange(ref _spareCapture, null) is { } spare && spare.Length >= Changes.Heads
        ? spare
        : new CapturedHead[Changes.Heads + (Changes.Heads / 8)];

    /// <summary>Takes back a cleared array, from any thread.</summary>
    public void ReturnCapture(CapturedHead[] heads) =>
        Volatile.Write(ref _spareCapture, heads.Length <= Changes.MostSpareHeads ? heads : null);

    /// <summary>Changes the <see cref="HeadChanges.Limit"/> of a tracked table, and frees the buffers of a higher one.</summary>
    public void Resize(int dirtyHeads)
    {
        if (dirtyHeads < Changes.Limit)
            Volatile.Write(ref _spareCapture, null);
        Changes.Resize(dirtyHeads);
    }

    /// <summary>Frees its places if most are unused.</summary>
    public void Compact()
    {
        var needed = Count + Changes.Limit;
        if (_heads.Length <= SmallPlaces || needed >= _heads.Length / 4)
            return;
        StreamHead[] heads = [.. All];
        _heads = new StreamHead?[Math.Max(needed, InitialPlaces)];
        _index = new PlaceIndex(_heads.Length);
        _unused.Clear();
        _unused.TrimExcess();
        for (Places = 0; Places < heads.Length; Places++)
        {
            _heads[Places] = heads[Places];
            _index.Add(Hash(heads[Places].Name), Places);
        }
    }

    /// <summary>Whether the runs lack a change of a head.</summary>
    public bool IsDirty(StreamHead head) => head.Change > Changes.Released;

    /// <summary>Calls <see cref="Forget"/> for every head.</summary>
    public void ForgetIdle()
    {
        foreach (var head in All)
            Forget(head);
    }

    /// <summary>Depends on a seed of the process: names come from clients, which must not be able to choose what collides.</summary>
    public static uint Hash(ReadOnlySpan<char> name) => (uint)string.GetHashCode(name);

    private static DaybookException TooLong(int bytes) =>
        new(ErrorCode.Corrupted, $"A stream name of {bytes} bytes was found in a journal record.");

    private int PlaceOf(ReadOnlySpan<char> name, uint hash)
    {
        for (var probe = _index.First(hash); probe.Place >= 0; probe = _index.Next(probe))
        {
            if (name.SequenceEqual(_heads[probe.Place]!.Name))
                return probe.Place;
        }
        return -1;
    }

    private StreamHead Add(string name, uint hash)
    {
        var head = new StreamHead(name, Changes) { IsResolved = !IsPartial, Change = IsTracked ? 0 : HeadChanges.Untracked };
        if (!_unused.TryPop(out var place))
        {
            if (Places == _heads.Length)
                Grow();
            place = Places++;
        }
        _heads[place] = head;
        _index.Add(hash, place);
        return head;
    }

    private void Grow()
    {
        Array.Resize(ref _heads, _heads.Length * 2);
        _index = _index.Doubled();
    }
}
