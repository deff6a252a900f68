using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>Keeps the state of each aggregate of one type as a document, by the aggregate's own fold.</summary>
/// <remarks>The attribute only marks it; see <see cref="ComputedProjections"/> for the name and version.</remarks>
[Projection("")]
internal sealed class StateProjection<TState>(
    StateBuild build, CurrentModel models, Action<DocumentIndexes<TState>>? declare, Func<bool> isFinalized)
    : IDocumentProjection<TState>, IIndexedProjection<TState>, IComputedProjection
    where TState : class
{
    public ProjectionId Id => build.Id;

    public int FormerVersion => build.FormerVersion;

    public bool KeepsFormer => !isFinalized();

    /// <summary>A state can fold the events of its timers, and they count in its version.</summary>
    public EventAudience Audience
    {
        get
        {
            HashSet<string> named =
                [EngineEvents.Redacted, AggregateDeleted.Type, EngineEvents.Scheduled, EngineEvents.Cancelled, EngineEvents.Adopted];
            return new(new Lazy<IReadOnlySet<string>>(named))
            {
                KeepsDocuments = true,
                Handles = HandledRemovals.Redaction | HandledRemovals.AggregateDeletion,
                Declared = DeclaredEvents.Of(Id.Name, models.First.Aggregate(typeof(TState)).Category),
                States = new StateSource(models, typeof(TState)),
                Order = new OrderRule(GetType(), build.Order),
            };
        }
    }

    public void DeclareIndexes(DocumentIndexes<TState> indexes) => declare?.Invoke(indexes);

    public IEnumerable<string> KeysOf(ProjectedEvent projected)
    {
        var model = models.Now;
        var aggregate = model.Aggregate(typeof(TState));
        if (projected.Body is LoadedState)
            return [KeyOf(projected.Recorded.Stream.Value)];
        if (NoticeIn(projected) is EventRedacted redacted)
            return RedactedState.Of(projected.Recorded)?.Type == typeof(TState) ? [KeyOf(redacted.Stream)] : [];
        if (NoticeIn(projected) is AggregateDeleted deleted)
            return model.AggregateOf(new StreamId(deleted.Stream)) == aggregate ? [KeyOf(deleted.Stream)] : [];
        if (aggregate.Conventions.Version is null && !aggregate.Knows(projected.Body.GetType()))
            return [];
        if (projected.Recorded.Tags is { } tags)
            return tags.Where(tag => model.AggregateOf(new StreamId(tag)) == aggregate).Select(KeyOf);
        return model.AggregateOf(projected.Recorded.Stream) == aggregate ? [KeyOf(projected.Recorded.Stream.Value)] : [];

        string KeyOf(string stream) => stream[(aggregate.Category.Length + 1)..];
    }

    public TState? Apply(string key, TState? document, ProjectedEvent projected)
    {
        var aggregate = models.Now.Aggregate(typeof(TState));
        if (projected.Body is LoadedState loaded)
            return DocumentOf(aggregate, key, loaded.Kept);
        if (NoticeIn(projected) is AggregateDeleted)
            return null;
        if (NoticeIn(projected) is EventRedacted)
            return (TState?)RedactedState.Of(projected.Recorded)!.Replace(document);
        var context = ContextOf(aggregate, key, projected);
        if (models.Tombstones.Has(context.Stream.Value))
            return null; // only the events that it shared are left
        var kept = document is null ? null : Restore(aggregate.Form, document);
        aggregate.TryFold(ref kept, projected.Body, context);
        return DocumentOf(aggregate, key, kept);
    }

    private static TState? DocumentOf(AggregateModel aggregate, string key, object? kept)
    {
        if (kept is null)
            return null;
        var state = (TState)aggregate.Form.Open(kept)!;
        // The next event is folded into what is read back, so a loss would make the document differ from the aggregate.
        if (!aggregate.Form.IsKnownToReadBack(kept) && aggregate.Form.WhyNotEqual(kept, aggregate.Form.Serialized(state)) is { } loss)
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The state of '{aggregate.Category}/{key}' does not read back from JSON, so it cannot be a document. Change the type, " +
                $"or write a projection in place of AddReadModel. {loss}");
        return state;
    }

    /// <summary>Only the engine's own notice counts: any stream can hold an event of that type.</summary>
    private static object? NoticeIn(ProjectedEvent projected) =>
        EngineEvents.IsPartitionStream(projected.Recorded.Stream) ? projected.Body : null;

    /// <summary>Reads a document as a snapshot is read, which brings back its references to static instances.</summary>
    private static object Restore(StateForm form, TState document) =>
        form.Keep(document) is { } kept && form.IsKnownToReadBack(kept) ? kept : form.ReadKept(form.Serialized(document).ToArray());

    /// <summary>The version in another stream of a tagged event is not known; a state that could read it was refused.</summary>
    private static EventContext ContextOf(AggregateModel aggregate, string key, ProjectedEvent projected)
    {
        var stored = projected.Recorded.AsStored;
        if (stored.Tags is null || projected.Recorded.Stream.KeyAfter(aggregate.Category) == key)
            return new(stored.Stream, stored.Version, stored.Metadata);
        var prefix = aggregate.Codec.Reserved.ScopeOf(stored).Prefix;
        return new(new StreamId($"{aggregate.Category}/{prefix}{key}"), StreamVersion.None, stored.Metadata);
    }
}
