namespace Daybook.Core.Model;

/// <summary>The copies of mutable states that the handler on this thread was given. A change to one is lost unless an event records it.
/// </summary>
internal static class HandlerCopies
{
    [ThreadStatic]
    private static List<(AggregateModel Model, object Kept, object Copy)>? t_copies;

    [ThreadStatic]
    private static bool t_isWatching;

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

    /// <summary>Fails an accepted decision whose handler has changed the state of an aggregate that gets no event.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.HandlerFailed"/>.</exception>
    public static void Check(ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states, HashSet<StreamId> written)
    {
        if (t_copies is null)
            return;
        var unwritten = new Dictionary<object, StreamId>(ReferenceEqualityComparer.Instance);
        for (var i = 0; i < targets.Length; i++)
        {
            if (states[i].State is { } kept && !written.Contains(targets[i].Stream))
                unwritten[kept] = targets[i].Stream;
        }
        foreach (var (model, kept, copy) in t_copies)
        {
            if (unwritten.TryGetValue(kept, out var stream) && IsChanged(model, kept, copy))
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"The handler has changed the '{model.StateType}' of '{stream}', but emits no event for it, so the change would be " +
                    "lost. Emit an event and change the state in Apply. If the member is only a cache, mark it with [JsonIgnore].");
        }
    }

    /// <summary>Compares stored forms, which leave out caches and queues of pending events that have <c>[JsonIgnore]</c>.</summary>
    private static bool IsChanged(AggregateModel model, object kept, object copy)
    {
        if (model.Queues is { AreStored: true })
            return false; // a handler may empty such a queue
        try
        {
            var form = model.Form;
            var original = form.Open(kept)!;
            if (form.Serialized(original).SequenceEqual(form.Serialized(copy)))
                return false;
            // The first pass has filled the caches of getters on both sides. A serializer may also salt what it writes.
            var expected = form.Serialized(original);
            return !expected.SequenceEqual(form.Serialized(copy)) && expected.SequenceEqual(form.Serialized(original));
        }
        catch (Exception e) when (e is not OutOfMemoryException) // a state need not be storable
        {
            return false;
        }
    }
}
