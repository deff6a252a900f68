namespace Daybook.Core.Model;

/// <summary>The copies of mutable states that the handler on this thread was given. A change to one is lost unless an event records it.
/// </summary>
internal static class HandlerCopies
{
    [ThreadStatic]
    private static List<(AggregateModel Model, object Kept, object Copy)>? t_copies;

    [ThreadStatic]
    private static bool t_isWatching;

    /// <summary>Whether the handler was given any.</summary>
    public static bool Exist => t_copies is [_, ..];

    /// <summary>Notes the copies from now on, until <see cref="End"/>.</summary>
    public static void Begin() => t_isWatching = true;

    public static void End()
    {
        t_isWatching = false;
        t_copies?.Clear();
    }

    /// <summary>A kept state as a handler gets it.</summary>
    public static object? Open(AggregateModel model, object? kept)
    {
        var state = model.Form.Open(kept);
        if (state != kept && t_isWatching)
            (t_copies ??= []).Add((model, kept!, state!));
        return state;
    }

    /// <summary>Fails an accepted decision whose handler has changed the state of an aggregate that takes no event.</summary>
    /// <param name="targets">The aggregates that are locked.</param>
    /// <param name="states">Their states.</param>
    /// <param name="changed">The streams whose states take an event of the decision.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.HandlerFailed"/>.</exception>
    public static void Check(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states, HashSet<StreamId> changed)
    {
        var others = new Dictionary<object, StreamId>(ReferenceEqualityComparer.Instance);
        for (var i = 0; i < targets.Length; i++)
        {
            if (states[i].State is { } kept && !changed.Contains(targets[i].Stream))
                others[kept] = targets[i].Stream;
        }
        foreach (var (model, kept, copy) in t_copies!)
        {
            if (others.TryGetValue(kept, out var stream) && IsChanged(model, kept, copy))
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"The handler has changed the '{model.StateType}' of '{stream}', but emits no event for it, so the change would be " +
                    "lost. Emit an event and change the state in Apply. If the member is only a cache, mark it with [JsonIgnore].");
        }
    }

    private static bool IsChanged(AggregateModel model, object kept, object copy)
    {
        if (model.Queues is { AreStored: true })
            return false; // a handler may empty such a queue
        try
        {
            return model.Form.IsChanged(kept, copy);
        }
        catch (Exception e) when (e is not OutOfMemoryException) // code of the application
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The handler may have changed its '{model.StateType}' without emitting an event for it. The state cannot be compared " +
                $"with the original: {ExceptionText.Of(e)}", e);
        }
    }
}
