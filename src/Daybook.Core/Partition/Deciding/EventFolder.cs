using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Folds new events into the state of one aggregate, and brings them into the form in which they are written.</summary>
/// <param name="checks">See <see cref="BookModel.ChecksFolds"/>.</param>
internal sealed class EventFolder(bool checks)
{
    /// <param name="target">The aggregate.</param>
    /// <param name="before">Its state.</param>
    /// <param name="events">Its new events; they are replaced in place.</param>
    public StreamWrite Write(Target target, StreamState before, ArraySegment<object> events)
    {
        var (state, version) = before;
        var isKnown = version == 0 || state is not null;
        List<(int Index, object Command)>? timers = null;
        for (var i = 0; i < events.Count; i++)
        {
            var emitted = Taken(target.Model.Codec, events[i]);
            Fold(target, ref state, isKnown, (events[i] as TaggedEvent)?.Event ?? events[i], emitted.Read, emitted.ChangesState);
            if (events[i] is ScheduledCommand timer && target.Model.Codec.Transforms)
                (timers ??= []).Add((i, timer.Command));
            events[i] = target.Model.Codec.Seal(emitted.Written, target.Stream);
        }
        if (timers is not null)
            target.Model.Codec.Transform.SealCommands(events, timers, target.Stream);
        return new StreamWrite(target.Stream, target.Model, version + events.Count, events, state, isKnown);
    }

    /// <summary>Folds an event into a state if that is known.</summary>
    private void Fold(Target target, ref object? state, bool isKnown, object emitted, object read, bool changesState)
    {
        try
        {
            if (checks && isKnown && emitted is not EventData)
                FoldCheck.Run(target.Model, state, emitted);
            var isFirst = state is null;
            if (isKnown ? target.Model.TryFold(ref state, read) : target.Model.Knows(read.GetType()))
                return;
            if (changesState && isFirst && isKnown && target.Model.Knows(read.GetType()))
                throw Untaken(target, read.GetType());
            if (isFirst && emitted is ScheduledCommand or CancelledCommand)
                throw new DaybookException(ErrorCode.HandlerFailed,
                    $"A timer belongs to an aggregate, and '{target.Stream}' does not exist yet. Emit the event that creates it first.");
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"'{target.Model.StateType}' failed to fold '{read.GetType()}' into stream '{target.Stream}': {ExceptionText.Of(e)}", e);
        }
    }

    /// <summary>The state has an Apply method for the event, so recording it before the state exists would lose its effect.</summary>
    private static DaybookException Untaken(Target target, Type type) => new(ErrorCode.HandlerFailed,
        $"'{target.Model.StateType}' has no Create method for '{type}', which would be the first event of " +
        $"stream '{target.Stream}'. Add the method, or mark the event type with [EventType(\"…\", ChangesState = false)].");

    private static EmittedEvent Taken(EventCodec codec, object @event)
    {
        try
        {
            return codec.Take(@event);
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"'{@event.GetType()}' cannot be read as the type that it is upcast to: {ExceptionText.Of(e)}", e);
        }
    }
}
