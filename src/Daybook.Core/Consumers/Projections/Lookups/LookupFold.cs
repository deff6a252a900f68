namespace Daybook.Projections;

/// <summary>
/// Folds one batch of a projection with lookups, call by call. When a call lacks a document, the next calls are tried on guessed results,
/// and all that they lack is loaded together. So the number of loads follows the depth of the lookups, not the number of events.
/// </summary>
/// <param name="name">The projection's name.</param>
/// <param name="code">The projection.</param>
/// <param name="form">Copies documents.</param>
/// <param name="slots">The documents in memory.</param>
/// <param name="events">The events of the batch.</param>
internal sealed class LookupFold<TDocument>(string name, ILookupProjection<TDocument> code, DocumentForm<TDocument> form,
    Dictionary<string, DocumentSlot<TDocument>> slots, List<ProjectedEvent> events) where TDocument : class
{
    private const int CallsAhead = 1024, MemoryBytes = 4 << 20, FirstLoad = 32, MostSlots = 4096;

    private readonly HashSet<string> _missing = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TDocument?> _guessed = new(StringComparer.Ordinal);

    /// <inheritdoc cref="DocumentFold{TDocument}.Steps"/>
    public IEnumerable<DocumentStep<TDocument>> Steps(Func<int> largestBytes)
    {
        var (at, loadedAt, capacity) = (default(Place), default(Place), FirstLoad);
        while (at.Event < events.Count)
        {
            if (TryCall(ref at))
                continue;
            if (at != loadedAt && slots.Count >= capacity) // never between two loads for one call, which could then go on forever
            {
                yield return Changed();
                slots.Clear();
            }
            LookAhead(loadedAt = at, Math.Max(capacity - slots.Count, capacity / 4));
            yield return new([.. _missing.Order(StringComparer.Ordinal).Select(key => slots[key] = new(key))], IsWrite: false);
            _missing.Clear();
            capacity = Math.Clamp(MemoryBytes / (1 + largestBytes()), 4, Math.Min(MostSlots, 16 * capacity));
        }
        yield return Changed();
    }

    private DocumentStep<TDocument> Changed() =>
        new([.. slots.Values.Where(slot => slot.ChangedBy is not null).OrderBy(slot => slot.Key, StringComparer.Ordinal)], IsWrite: true);

    private bool TryCall(ref Place at)
    {
        try
        {
            var isDone = Call(at, isGuess: false, out var next);
            at = isDone ? next : at;
            return isDone;
        }
        catch (Exception error)
        {
            throw PoisonEventException.UnlessOutage(name, events[at.Event].Recorded, error);
        }
    }

    private void LookAhead(Place at, int most)
    {
        for (var calls = 0; calls < CallsAhead && at.Event < events.Count && _missing.Count < most; calls++)
        {
            try
            {
                Call(at, isGuess: true, out at);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                at = at.Next(); // if the error is real, the call that counts repeats it
            }
        }
        _guessed.Clear();
    }

    /// <returns>False if the call lacks a document.</returns>
    private bool Call(Place at, bool isGuess, out Place next)
    {
        var call = new LookupCall<TDocument>(events[at.Event], Read);
        if (at.Keys is null)
        {
            next = call.KeysOf(code) is [_, ..] keys ? at with { Keys = keys } : at.Next();
            return !call.HasMissed;
        }
        var (key, document) = (call.Stored(at.Keys[at.Key]), call.Apply(code, at.Keys[at.Key], form));
        if (!call.HasMissed && isGuess)
            _guessed[key] = document;
        else if (!call.HasMissed)
            (slots[key].Document, slots[key].ChangedBy) = (document, events[at.Event].Recorded);
        next = at.Next();
        return !call.HasMissed;
    }

    private (bool IsLoaded, TDocument? Document) Read(string key)
    {
        if (slots.TryGetValue(key, out var slot))
            return (true, _guessed.GetValueOrDefault(key, slot.Document) is { } document ? form.Restore(document) : null);
        _missing.Add(key);
        return default;
    }

    /// <summary>A call: of <c>KeysOf</c> while the event's keys are null, and then of <c>Apply</c> for each.</summary>
    private readonly record struct Place(int Event, string[]? Keys, int Key)
    {
        public Place Next() => Key + 1 < Keys?.Length ? this with { Key = Key + 1 } : new(Event + 1, null, 0);
    }
}
