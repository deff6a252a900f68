using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>What a deletion replaces in the journals: the aggregates' events, and those of the engine that quote them.</summary>
internal sealed class DeletedContent
{
    private readonly HashSet<string> _streams;
    private readonly EventCodec _codec;

    public DeletedContent(IEnumerable<string> streams, CurrentModel models)
    {
        _streams = new(streams, StringComparer.Ordinal);
        _codec = models.Now.Codec;
        Editor = new AggregateEditor(_streams, models.Tombstones, _codec.Encode(new EventDeleted()), Replace);
    }

    public AggregateEditor Editor { get; }

    public bool Has(string stream) => _streams.Contains(stream);

    private EventData? Replace(EventData stored) => stored.Type switch
    {
        EngineEvents.Redacted when Read(stored) is EventRedacted e && Has(e.Stream) =>
            _codec.Encode(new AggregateDeleted(e.Stream, User: null, e.At)),
        EngineEvents.TimerRedacted when Read(stored) is TimerRedacted e && IsOwn(e.Timer, e.Command) =>
            _codec.Encode(new TimersEnded([e.Timer])),
        EngineEvents.Ended when Read(stored) is TimersEnded { Timers: [var timer], Failed: { } failed } ended && IsOwn(timer, failed) =>
            _codec.Encode(ended with { Failed = null }),
        _ => null,
    };

    private object Read(EventData stored) => _codec.ReadWithoutUpcasts(stored.Type, stored.Data.Span);

    /// <summary>Whether one of the aggregates has set a timer. That event may be gone, but the command's id follows from it.</summary>
    public bool IsOwn(EndedTimer timer, StoredCommand command)
    {
        if (!Guid.TryParse(command.CausationId, out var cause))
            return false;
        var metadata = new EventMetadata { CommandId = new CommandId(cause), Time = timer.At };
        return _streams.Any(stream => command.Id == TimerTable.CommandIdOf(
            new RecordedEvent(new StreamId(stream), new StreamVersion(timer.Version), default, EngineEvents.Scheduled, default, metadata)));
    }
}
