using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Writes heads, lists of places and milestones, in the order of their <see cref="HeadKeys"/>. It joins short lists.</summary>
/// <param name="run">Writes the ledger.</param>
/// <param name="seed">The key of the index.</param>
internal sealed class HeadRunWriter(RunWriter run, long seed) : IDisposable
{
    private const int ListBytes = 512;

    private readonly KeyedRunWriter _items = new(run, HeadKeys.MostBytes);
    private readonly RecordEncoder _value = new(), _listKey = new(HeadKeys.MostBytes), _list = new();

    public void Add(ReadOnlySpan<byte> key, in StoredHead head)
    {
        _value.Rewind(0);
        head.Write(_value);
        AddHead(key, _value.WrittenSpan);
    }

    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<(long Version, Location At)> places)
    {
        _value.Rewind(0);
        PlaceList.Write(_value, places);
        AddPlaces(key, _value.WrittenSpan);
    }

    public void Add(ReadOnlySpan<byte> key, Milestone milestone)
    {
        _value.Rewind(0);
        milestone.Write(_value);
        AddMilestone(key, _value.WrittenSpan);
    }

    public void AddMilestone(ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored)
    {
        EndList();
        _items.Add(key, stored, hash: null);
    }

    public void AddHead(ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored) => _items.Add(key, stored, HeadKeys.Hash(key, seed));

    public void AddPlaces(ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored)
    {
        if (_list.Length >= ListBytes || !HeadKeys.AreOfOneStream(key, _listKey.WrittenSpan))
            EndList();
        _listKey.Rewind(0);
        _listKey.WriteRaw(key);
        _list.WriteRaw(stored);
    }

    /// <summary>Adds an item of any kind as another run has it. Do not mix it with the methods that join lists.</summary>
    public void Copy(ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored) =>
        _items.Add(key, stored, HeadKeys.IsHead(key) ? HeadKeys.Hash(key, seed) : null);

    /// <summary>Waits if many entries are in flight. Call it after each item.</summary>
    public ValueTask PaceAsync(CancellationToken cancellationToken) => run.IsBusy ? run.DrainAsync(cancellationToken) : default;

    /// <inheritdoc cref="KeyedRunWriter.EndAsync"/>
    public ValueTask<(RunLayout Layout, int Root, int Height)> EndAsync(CancellationToken cancellationToken)
    {
        EndList();
        return _items.EndAsync(cancellationToken);
    }

    public void Dispose()
    {
        _items.Dispose();
        _value.Dispose();
        _listKey.Dispose();
        _list.Dispose();
    }

    private void EndList()
    {
        if (_list.Length > 0)
            _items.Add(_listKey.WrittenSpan, _list.WrittenSpan, hash: null);
        _list.Rewind(0);
    }
}
