using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Applies batches of events to a projection's documents in memory. Use it to implement a custom read model store, which loads and saves
/// those documents.
/// </summary>
/// <remarks>
/// For each batch, call <see cref="Plan"/>, which returns a slot (a holder) for each document that must be loaded. Load the stored
/// documents into the slots, and call <see cref="Apply"/>. After one or more batches, write <see cref="Slots"/> back in one transaction.
/// After an exception, call <see cref="Clear"/> before reusing it. It is not thread-safe.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed partial class DocumentFold<TDocument>(
    ProjectionId id, IDocumentProjection<TDocument> projection, DocumentForm<TDocument> form)
    where TDocument : class
{
    /// <summary>Beyond it, an enumeration of keys is taken for one that does not end.</summary>
    internal const int MaxKeysPerEvent = 100_000;

    /// <summary>Collections that have grown beyond this are released after the batch.</summary>
    private const int KeptCapacity = 256;

    private readonly Dictionary<string, DocumentSlot<TDocument>> _slots = new(StringComparer.Ordinal);
    private readonly List<(RecordedEvent Recorded, ProjectedEvent Local, int PrefixLength, int End)> _events = [];
    private readonly List<DocumentSlot<TDocument>> _touches = [];
    private readonly bool _separatesTenants = id.Name != TimerLedger.Table; // one queue holds the timers of all tenants
    private readonly List<string> _deleted = [];
    private readonly List<ProjectedEvent>? _unplanned = projection is ILookupProjection<TDocument> ? [] : null;
    private ILookup<DocumentSlot<TDocument>, int>? _eventsBySlot;
    private IPartRunner? _runner;
    private int _mostKeys;
    private int _planned;
    private int _lastSlots;

    /// <summary>
    /// The read model documents to load and save, each with its key. They are those affected by the events passed to <see cref="Plan"/>
    /// since the last <see cref="Clear"/>.
    /// </summary>
    public IReadOnlyCollection<DocumentSlot<TDocument>> Slots => _slots.Values;

    /// <summary>
    /// The document key prefixes of tenants that were just deleted. The read model store must delete every document whose key starts with
    /// one of them.
    /// </summary>
    /// <remarks>
    /// The list covers the tenants that the pending events delete. Remove those tenants' documents after writing <see cref="Slots"/>.
    /// </remarks>
    [Experimental("DAYBOOK900")]
    public IReadOnlyList<string> DeletedPrefixes => _deleted;

    /// <summary>Whether the current batch of events may affect too many read model documents to load into memory at once.</summary>
    /// <remarks>
    /// If so, load a few slots at a time, call <see cref="ApplyTo"/>, write them, and load null to release them. It is true when single
    /// events change many documents.
    /// </remarks>
    [Experimental("DAYBOOK900")]
    public bool IsWide => _slots.Count > KeptCapacity && (_mostKeys > KeptCapacity || _slots.Count > 4 * _events.Count);

    /// <summary>Whether the projection reads other documents while it handles an event.</summary>
    /// <remarks>If so, <see cref="Plan"/> returns no slots; call <see cref="Steps"/> after it.</remarks>
    [Experimental("DAYBOOK900")]
    public bool HasLookups => _unplanned is not null;

    /// <summary>
    /// Applies the current batch of events as you enumerate the result. Each item tells you which read model documents to load or save
    /// before you continue.
    /// </summary>
    /// <remarks>
    /// Use it for a projection that reads other documents while it handles an event. Carry out each step before taking the next.
    /// </remarks>
    /// <param name="largestBytes">The size of the largest document loaded or written so far. It bounds how many are in memory.</param>
    /// <inheritdoc cref="Apply" path="/exception"/>
    [Experimental("DAYBOOK900")]
    public IEnumerable<DocumentStep<TDocument>> Steps(Func<int> largestBytes)
    {
        _slots.Clear();
        return new LookupFold<TDocument>(id.Name, (ILookupProjection<TDocument>)projection, form, _slots, _unplanned!).Steps(largestBytes);
    }

    /// <summary>Prepares a batch of events to be applied, and returns the affected documents that the caller must load first.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="checkpoint">Events before it were applied already and are left out.</param>
    /// <returns>The slots that are new since the last <see cref="Clear"/> and must be loaded.</returns>
    /// <exception cref="PoisonEventException">The projection threw or returned a bad key.</exception>
    public IReadOnlyList<DocumentSlot<TDocument>> Plan(ProjectionBatch batch, JournalOffset checkpoint)
    {
        ArgumentNullException.ThrowIfNull(batch?.Events, nameof(batch));
        _unplanned?.Clear();
        _events.Clear();
        _touches.Clear();
        (_eventsBySlot, _mostKeys) = (null, 0);
        _runner = batch.FoldRunner;
        _events.EnsureCapacity(batch.Events.Count);
        _touches.EnsureCapacity(batch.Events.Count);
        _slots.EnsureCapacity(Math.Min(_lastSlots, batch.Events.Count));
        var added = new List<DocumentSlot<TDocument>>();
        var origins = _origins();
        foreach (var projected in batch.Events)
        {
            if (projected.Recorded.Position.Offset < checkpoint)
                continue;
            var prefix = DeletedBy(projected);
            if (prefix is not null)
                _deleted.Add(prefix);
            if (prefix is not null && !projected.IsHandledDeletion)
                continue;
            var firstTouch = _touches.Count;
            if (_unplanned is null)
                PlanEvent(projected, added);
            else
                _unplanned.Add(projected);
            if (origins.AreKnown)
                NoteOrigins(projected, firstTouch, origins);
        }
        return added;
    }

    /// <summary>Applies the events that were passed to <see cref="Plan"/> to the loaded documents, in order.</summary>
    /// <remarks>It may fold different documents on different threads. All have ended when it returns.</remarks>
    /// <exception cref="PoisonEventException">The projection threw, or returned a document that cannot be stored.</exception>
    public void Apply()
    {
        if (HasLookups)
            throw DocumentLookups.Unsupported();
        if (_runner?.CountFor(_touches.Count) is > 1 and var parts)
        {
            ApplyInParts(_runner, parts);
            return;
        }
        for (var (index, touch) = (0, 0); index < _events.Count; index++)
        {
            for (; touch < _events[index].End; touch++)
                ApplyEvent(index, _touches[touch]);
        }
    }

    /// <summary>
    /// Applies the current batch of events to one read model document. Use it instead of <see cref="Apply"/> when the affected documents do
    /// not all fit in memory.
    /// </summary>
    /// <inheritdoc cref="Apply" path="/exception"/>
    [Experimental("DAYBOOK900")]
    public void ApplyTo(DocumentSlot<TDocument> slot)
    {
        ArgumentNullException.ThrowIfNull(slot);
        _eventsBySlot ??= _events.SelectMany((each, index) => Enumerable.Repeat(index, each.End - (index > 0 ? _events[index - 1].End : 0)))
            .Zip(_touches).ToLookup(touch => touch.Second, touch => touch.First);
        foreach (var index in _eventsBySlot[slot])
            ApplyEvent(index, slot);
    }

    /// <summary>
    /// Wraps a projection's error in a <see cref="PoisonEventException"/> that names the projection and the event that it failed on.
    /// </summary>
    public PoisonEventException Poison(RecordedEvent recorded, Exception error) => new(id.Name, recorded, error);

    /// <summary>Discards all loaded documents and pending events, so that this instance can be reused.</summary>
    public void Clear()
    {
        _lastSlots = _slots.Count > 0 ? _slots.Count : _lastSlots;
        _slots.Clear();
        _deleted.Clear();
        _newOrigins?.Clear();
        _unplanned?.Clear();
        _eventsBySlot = null;
        _events.Clear();
        _touches.Clear();
        _slots.TrimExcess(KeptCapacity);
        if (_touches.Capacity > KeptCapacity)
            (_events.Capacity, _touches.Capacity) = (0, 0);
    }

    /// <summary>Returns whether the given event may change any document in the read model. This method is thread-safe.</summary>
    [Experimental("DAYBOOK900")]
    public bool Concerns(ProjectedEvent projected)
    {
        ArgumentNullException.ThrowIfNull(projection);
        ArgumentNullException.ThrowIfNull(projected.Recorded, nameof(projected));
        return DeletedBy(projected) is not null || AddsSubjects(projected, _origins())
            || (_separatesTenants ? LookupCall<TDocument>.Concerns(projection, projected) : projection.KeysOf(projected).Any());
    }

    /// <summary>Only the engine's own notice counts: any stream can hold an event of that type.</summary>
    private static string? DeletedBy(ProjectedEvent projected) =>
        projected.Body is TenantDeleted { Tenant: var tenant } && EngineEvents.IsPartitionStream(projected.Recorded.Stream)
        && TenantScope.IsName(tenant) ? TenantScope.Named(tenant).Prefix : null;

    /// <summary>A key from outside a scope must not name a tenant's document. It is escaped, since an error would park everyone.</summary>
    internal static string? StoredKey(string? key, TenantScope scope, ReservedKeys reserved) =>
        string.IsNullOrEmpty(key) ? key : scope.IsNone && reserved.Contains(key) ? $"@{key}" : scope.Prefix + key;

    private void ApplyEvent(int index, DocumentSlot<TDocument> slot)
    {
        var (recorded, local, prefixLength, _) = _events[index];
        try
        {
            var document = projection.Apply(slot.Key[prefixLength..], slot.Document, local);
            (slot.Document, slot.ChangedBy) = (document is null ? null : form.Restore(document), recorded);
        }
        catch (Exception error)
        {
            throw PoisonEventException.UnlessOutage(id.Name, recorded, error);
        }
    }

    private void PlanEvent(ProjectedEvent projected, List<DocumentSlot<TDocument>> added)
    {
        try
        {
            _planned++;
            var (scope, local) = _separatesTenants ? TenantEvents.Open(projected) : (default, projected);
            var keys = projection.KeysOf(local) ?? throw BadKey("KeysOf returned null");
            var count = 0;
            foreach (var key in keys)
            {
                if (++count > MaxKeysPerEvent)
                    throw BadKey($"KeysOf returned more than {MaxKeysPerEvent} keys for one event");
                var slot = SlotOf(StoredKey(key, scope, TenantEvents.ReservedOf(projected)), added);
                if (slot.PlannedFor != _planned)
                    _touches.Add(slot);
                slot.PlannedFor = _planned;
            }
            _mostKeys = Math.Max(_mostKeys, count);
            _events.Add((projected.Recorded, local, scope.Prefix.Length, _touches.Count));
        }
        catch (Exception error)
        {
            throw PoisonEventException.UnlessOutage(id.Name, projected.Recorded, error);
        }
    }

    private DocumentSlot<TDocument> SlotOf(string? key, List<DocumentSlot<TDocument>> added)
    {
        if (key is not null && _slots.TryGetValue(key, out var known))
            return known;
        var slot = new DocumentSlot<TDocument>(Checked(key)) { Number = _slots.Count };
        _slots.Add(slot.Key, slot);
        added.Add(slot);
        return slot;
    }

    internal static string Checked(string? key) => WhyInvalid(key) is { } why ? throw BadKey(why) : key!;

    /// <summary>Why no document can have a stored key; null if one can.</summary>
    internal static string? WhyInvalid(string? key)
    {
        if (string.IsNullOrEmpty(key))
            return "the key of a document is null or empty";
        if (key.Length > ProjectionId.MaxKeyLength)
            return $"the key '{key.AsSpan(0, 40)}…' has {key.Length} characters; at most {ProjectionId.MaxKeyLength} are allowed";
        for (var rest = key.AsSpan(); !rest.IsEmpty;)
        {
            var status = System.Text.Rune.DecodeFromUtf16(rest, out var rune, out var used);
            if (status != System.Buffers.OperationStatus.Done || rune.Value == 0)
                return "the key of a document contains U+0000 or half a surrogate pair";
            rest = rest[used..];
        }
        return null;
    }

    private static DaybookException BadKey(string what) => new(ErrorCode.InvalidArgument, what);
}
