using System.Runtime.InteropServices;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// The states of a batch's streams while its members are decided: each member sees the events of those before it. Nothing else sees them,
/// since the cache changes only when a member is recorded.
/// </summary>
internal sealed class TentativeStates
{
    /// <summary>So few streams are found faster without <see cref="_places"/>.</summary>
    private const int Few = 8;

    private readonly Dictionary<string, int> _places = [];
    private readonly List<Tentative> _streams = []; // in the order of locks
    private readonly List<StreamState> _shown = [];

    public int Count => _streams.Count;

    /// <summary>Starts from the states in which the streams of a batch were locked.</summary>
    public void Begin(TransactionBatch batch)
    {
        var parts = batch.Parts;
        for (var part = 0; part < parts.Length; part++)
        {
            var targets = parts[part].Targets.Span;
            for (var i = 0; i < targets.Length; i++)
                _streams.Add(new(targets[i].Stream.Value, targets[i].Model, part) { State = batch.StateOf(parts[part], i) });
        }
        if (_streams.Count <= Few)
            return;
        for (var place = 0; place < _streams.Count; place++)
            _places.Add(_streams[place].Name, place);
    }

    /// <summary>Forgets the states, which may be the last thing that keeps a plugin in memory.</summary>
    public void Clear()
    {
        _places.Clear();
        _streams.Clear();
        _shown.Clear();
    }

    /// <summary>The index of a stream in the order of locks; -1 if it is not locked.</summary>
    public int PlaceOf(StreamId stream)
    {
        if (_places.Count > 0)
            return _places.TryGetValue(stream.Value, out var found) ? found : -1;
        var streams = CollectionsMarshal.AsSpan(_streams);
        var place = streams.Length - 1;
        while (place >= 0 && streams[place].Name != stream.Value)
            place--;
        return place;
    }

    /// <summary>The model with which a stream is locked; null if it is not locked.</summary>
    public AggregateModel? ModelOf(StreamId stream) => PlaceOf(stream) is var place and >= 0 ? _streams[place].Model : null;

    public bool HasAll(ReadOnlySpan<Target> targets)
    {
        foreach (var target in targets)
        {
            if (PlaceOf(target.Stream) < 0)
                return false;
        }
        return true;
    }

    /// <summary>Shows writes to the later members, in a round that will be decided again.</summary>
    public void Assume(List<StreamWrite> writes)
    {
        foreach (var write in writes)
        {
            if (PlaceOf(write.Stream) is var place and >= 0 && write.StateIsKnown)
                CollectionsMarshal.AsSpan(_streams)[place].State = new(write.State, write.LastVersion);
        }
    }

    /// <summary>The index of the part that has the stream at a place.</summary>
    public int PartAt(int place) => CollectionsMarshal.AsSpan(_streams)[place].Part;

    /// <summary>The states of some of the streams. They are valid until the next call.</summary>
    /// <param name="targets">The streams.</param>
    /// <param name="canBeShared">False if a member with these states must run alone: one of them has to be loaded first, or is not
    /// storable. The fold may change such a state in place, so a failed or aborted member could not be undone.</param>
    public ReadOnlySpan<StreamState> Of(Target[] targets, out bool canBeShared)
    {
        _shown.Clear();
        canBeShared = true;
        foreach (var target in targets)
        {
            ref readonly var stream = ref CollectionsMarshal.AsSpan(_streams)[PlaceOf(target.Stream)];
            canBeShared &= stream.IsKnown && target.Model.Form.IsCopiedToFold(stream.State.State);
            _shown.Add(stream.State);
        }
        return CollectionsMarshal.AsSpan(_shown);
    }

    /// <summary>Advances the stream at a place by one of a member's writes.</summary>
    /// <param name="place">The stream.</param>
    /// <param name="writes">The member's writes in the stream's partition.</param>
    /// <param name="index">The one for this stream.</param>
    /// <param name="isSent">Whether the writes go to a participant. It needs only the last state of each stream, so the write before this
    /// one loses its state.</param>
    public void Advance(int place, StreamWrite[] writes, int index, bool isSent)
    {
        ref var stream = ref CollectionsMarshal.AsSpan(_streams)[place];
        if (isSent && stream.LastWrite is ({ } earlier, var at))
            earlier[at] = earlier[at].WithoutState();
        ref readonly var write = ref writes[index];
        (stream.State, stream.IsKnown, stream.LastWrite) = (new(write.State, write.LastVersion), write.StateIsKnown, (writes, index));
    }

    private struct Tentative(string name, AggregateModel model, int part)
    {
        public readonly string Name = name;
        public readonly AggregateModel Model = model;
        public readonly int Part = part;
        public bool IsKnown = true;
        public StreamState State;
        public (StreamWrite[]? Writes, int Index) LastWrite;
    }
}
