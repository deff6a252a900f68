using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Folds new events into the state of one aggregate, and brings them into the form in which they are written.</summary>
/// <param name="checks">See <see cref="BookModel.ChecksFolds"/>.</param>
internal sealed class EventFolder(bool checks)
{
    private WriteRequest? _request;
    private long _time;
    private EventMetadata? _metadata;

    /// <summary>Whether an event of the last write has deleted the state, even if a later one has created it again.</summary>
    public bool HasDeleted { get; private set; }

    /// <summary>The streams of the current command that get only timers, or events that their states do not take.</summary>
    public List<StreamId> Unchanged { get; } = [];

    /// <summary>The timers of the current command whose commands are still to be sealed.</summary>
    public List<NewTimer> Timers { get; } = [];

    /// <summary>Names the command whose events follow, and its time in UTC ticks; null for none.</summary>
    public void Begin(WriteRequest? request, long time)
    {
        _request = request;
        _time = time;
        _metadata = null;
        Unchanged.Clear();
        Timers.Clear();
    }

    /// <param name="target">The aggregate.</param>
    /// <param name="before">Its state.</param>
    /// <param name="events">Its new events; they are replaced in place.</param>
    public StreamWrite Write(Target target, StreamState before, ArraySegment<object> events)
    {
        var (state, version) = before;
        var mayBeDeleted = target.Model.Conventions is { Deletions: not null } or { Fallback: not null };
        HasDeleted = false;
        var isKnown = version == 0 || state is not null || mayBeDeleted;
        var isCreated = false;
        var isChanged = false;
        for (var i = 0; i < events.Count; i++)
        {
            var context = new EventContext(target.Stream, new StreamVersion(version + i + 1), MetadataFor(target.Model, events[i])!);
            var emitted = Taken(target.Model.Codec, events[i], context);
            var earlier = state;
            var isOwn = events[i] is not (TaggedEvent or EventData);
            var isFolded = isKnown && Fold(target, ref state, events[i], emitted, context, isPrivate: state != before.State);
            HasDeleted |= earlier is not null && state is null;
            isChanged |= isFolded && events[i] is not (ScheduledCommand or CancelledCommand);
            if (events[i] is ScheduledCommand timer && target.Model.Codec.Transforms)
                Timers.Add(new(target.Stream, events, i, timer.Command));
            events[i] = target.Model.Codec.Seal(emitted.Written, target.Stream);
            if (target.Model.Dependency is not null)
                target.Model.Codec.Transform.Folded(target.Model, target.Stream, earlier, state, events[i]);
            isCreated = state is not null || (isCreated && !isFolded);
            if (!isFolded) // after sealing, whose rejection of a value takes precedence
                CheckUnfolded(target, emitted, isOwn, ref isCreated);
        }
        if (!isChanged)
            Unchanged.Add(target.Stream);
        return new StreamWrite(target.Stream, target.Model, version + events.Count, events, state, isKnown);
    }

    /// <summary>Adds the cancellations of timers to a write that has deleted its state.</summary>
    public StreamWrite WithCancellations(Target target, StreamWrite write, IEnumerable<string> names)
    {
        object[] events = [.. names.Select(name => new CancelledCommand(name))];
        if (events.Length == 0)
            return write;
        var added = Write(target, new StreamState(write.State, write.LastVersion), events);
        Unchanged.Remove(target.Stream);
        object[] all = [.. write.Events, .. events];
        for (var i = 0; i < Timers.Count; i++)
        {
            if (Timers[i].Stream == target.Stream)
                Timers[i] = Timers[i] with { Events = all }; // they are sealed in place
        }
        return added with { Events = all };
    }

    /// <returns>Null if nothing can read it.</returns>
    private EventMetadata? MetadataFor(AggregateModel model, object @event) =>
        model.MethodsNeedMetadata || model.Codec.NeedsMetadata(@event) ? _metadata ??= _request!.Header(_time).AsRecorded() : null;

    /// <returns>Whether a method of the state was called.</returns>
    private bool Fold(Target target, ref object? state, object @event, EmittedEvent emitted, in EventContext context, bool isPrivate)
    {
        var given = (@event as TaggedEvent)?.Event ?? @event;
        var (model, read) = (target.Model, emitted.Read);
        try
        {
            if (state is null && emitted.ChangesState && !model.Creates(read.GetType()) && model.Applies(read.GetType()))
                throw NotCreated(target, read.GetType());
            if (checks && given is not EventData)
                FoldCheck.Run(model, state, given, context, EventOrigin.OfNew(@event, context));
            if (model.TryFold(ref state, read, context, isPrivate))
                return true;
            var mayBeDeleted = model.Conventions.Deletions is not null && context.Version.Value > 1;
            if (state is null && !mayBeDeleted && given is ScheduledCommand or CancelledCommand)
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"A timer belongs to an aggregate, and '{target.Stream}' does not exist yet. Emit the event that creates it first.");
            return false;
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"'{target.Model.StateType}' failed to fold '{read.GetType()}' into stream '{target.Stream}': {ExceptionText.Of(e)}", e);
        }
    }

    /// <summary>Rejects an event that the state has no method for, and a second creation event, even in a stream whose state is not
    /// known because its first events created none. An event that is not the aggregate's own is raw, or changes the states of its tags.
    /// </summary>
    private static void CheckUnfolded(Target target, EmittedEvent emitted, bool isOwn, ref bool isCreated)
    {
        var type = emitted.Read.GetType();
        if (isOwn && emitted.ChangesState && !target.Model.Knows(type) && !CodeOrigin.IsDaybook(type.Assembly))
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"'{target.Model.StateType}' has no Create or Apply method for '{type}', which was emitted for stream '{target.Stream}'. " +
                "Add the method, even if it leaves this state as it is. Or mark the event type with " +
                "[EventType(\"…\", ChangesState = false)].");
        if (!target.Model.Creates(type))
            return;
        if (isCreated && emitted.ChangesState && !target.Model.Applies(type))
            throw CreatedAgain(target, type);
        isCreated = true;
    }

    /// <summary>The state has only a Create method for the event, so readers would get an event that the state ignores.</summary>
    private static DaybookException CreatedAgain(Target target, Type type) => new(ErrorCode.HandlerFailed,
        $"'{target.Model.StateType}' has no Apply method for '{type}', which was emitted for stream '{target.Stream}'. " +
        "Add the method, or mark the event type with [EventType(\"…\", ChangesState = false)]. If the event must occur only once, " +
        "reject the command when the aggregate exists.");

    /// <summary>The state has an Apply method for the event, so recording it before the state exists would lose its effect.</summary>
    private static DaybookException NotCreated(Target target, Type type) => new(ErrorCode.HandlerFailed,
        $"'{target.Model.StateType}' has no Create method for '{type}', which would be the first event of " +
        $"stream '{target.Stream}'. Add the method, or mark the event type with [EventType(\"…\", ChangesState = false)].");

    /// <summary>An event as it is written, and as states get it.</summary>
    private static EmittedEvent Taken(EventCodec codec, object @event, in EventContext context)
    {
        try
        {
            return codec.Take(@event, EventOrigin.OfNew(@event, context));
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw NotUpcast(@event, e);
        }
    }

    /// <inheritdoc cref="EventCodec.TypeReadOf"/>
    public static Type TypeReadOf(EventCodec codec, object @event)
    {
        try
        {
            return codec.TypeReadOf(@event);
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw NotUpcast(@event, e);
        }
    }

    private static DaybookException NotUpcast(object @event, Exception error) => new(ErrorCode.HandlerFailed,
        $"'{@event.GetType()}' cannot be read as the type that it is upcast to: {ExceptionText.Of(error)}", error);
}
