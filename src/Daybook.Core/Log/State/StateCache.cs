using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Folded states in memory, the most used kept (a clock: second chance for those touched since the hand last came by).</summary>
/// <param name="capacity">How many are kept.</param>
/// <param name="streams">Loses a clean head together with its state.</param>
internal sealed class StateCache(int capacity, StreamTable? streams = null)
{
    private readonly List<StreamHead> _cached = [];
    private int _hand;

    /// <summary>The number of the last durable batch. What was changed in a later one stays cached: it cannot be loaded yet.</summary>
    public long Durable { get; set; }

    /// <summary>The streams in use.</summary>
    public IEnumerable<StreamHead> Hot => _cached;

    /// <summary>The state, those events in flight included.</summary>
    /// <returns>False when it must be loaded, also since another model's aggregate has folded it.</returns>
    public static bool TryGet(StreamHead head, AggregateModel model, out object? state)
    {
        state = null;
        if (head.Hot is { IsLoaded: true } hot && hot.Model == model)
        {
            hot.Referenced = true;
            state = hot.State;
            return true;
        }
        return head.IsEmpty;
    }

    /// <summary>Keeps the state of the stream's present version; null when it is not known.</summary>
    public HotStream Put(StreamHead head, AggregateModel? model, object? state, bool isKnown)
    {
        var hot = Warm(head);
        (hot.Model, hot.State, hot.IsLoaded, hot.Referenced) = (model, state, isKnown, true);
        return hot;
    }

    /// <summary>
    /// Goes on with the aggregates of another model: keeps the states that those would make too, and forgets the others. What is locked
    /// stays as it is, since a command under way goes on with it.
    /// </summary>
    public void Adopt(BookModel model)
    {
        var successors = new Dictionary<AggregateModel, AggregateModel?>();
        foreach (var head in _cached)
        {
            if (head.Hot is not { IsLocked: false, Model: { } before } hot)
                continue;
            if (!successors.TryGetValue(before, out var successor))
                successors.Add(before, successor = model.SuccessorOf(before));
            if (successor is null || !before.Form.IsStorable(hot.State))
                hot.Unload();
            else
                hot.Model = successor;
        }
    }

    /// <summary>Unloads all states with a <see cref="FoldDependency"/>. A locked state is kept until its lock is released.</summary>
    public void Invalidate()
    {
        foreach (var hot in Hot.Select(head => head.Hot!))
        {
            if (hot.IsLocked)
                hot.IsOutdated = true;
            else if (hot.Model is { Dependency: not null })
                hot.Unload();
        }
    }

    /// <summary>Makes a stream hot; it stays so until the hand of the clock finds it idle.</summary>
    public HotStream Warm(StreamHead head)
    {
        if (head.Hot is { } hot)
            return hot;
        hot = head.Hot = new HotStream();
        if (_cached.Count < capacity || !TryReplace(head))
            _cached.Add(head);
        return hot;
    }

    private bool TryReplace(StreamHead head)
    {
        for (var steps = 0; steps < 2 * _cached.Count; steps++)
        {
            _hand = (_hand + 1) % _cached.Count;
            if (!TryEvict(_cached[_hand]))
                continue;
            _cached[_hand] = head;
            return true;
        }
        return false;
    }

    private bool TryEvict(StreamHead head)
    {
        var hot = head.Hot!;
        if (hot.Referenced)
        {
            hot.Referenced = false;
            return false;
        }
        if (hot.IsLocked || hot.ChangedIn > Durable)
            return false;
        head.Hot = null;
        streams?.Forget(head);
        return true;
    }
}
