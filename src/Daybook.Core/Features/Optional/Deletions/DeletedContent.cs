using System.Text;
using System.Text.Json.Nodes;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>What a deletion replaces in the journals: the aggregates' events, and those of the engine that quote them.</summary>
internal sealed class DeletedContent
{
    private readonly HashSet<string> _streams;
    private readonly BookModel _model;
    private readonly EventCodec _codec;

    /// <param name="streams">The aggregates.</param>
    /// <param name="models">The book's model.</param>
    /// <param name="local">Those of them that are in the partition that is edited.</param>
    /// <param name="level">The book's level.</param>
    public DeletedContent(IEnumerable<string> streams, CurrentModel models, IEnumerable<string> local, Version level)
    {
        _streams = new(streams, StringComparer.Ordinal);
        _model = models.Now;
        _codec = _model.Codec;
        Editor = new AggregateEditor(_streams, models.Tombstones, _codec.Encode(new EventDeleted()), Replace)
        {
            LocalScopes = local.Select(stream => _codec.Reserved.ScopeOf(new StreamId(stream)).Tenant ?? "").ToHashSet(),
            Level = level,
        };
    }

    public AggregateEditor Editor { get; }

    public bool Has(string stream) => _streams.Contains(stream);

    /// <summary>Whether the command of a timer needs one of the aggregates, and so could only be rejected.</summary>
    public bool IsFor(StoredCommand command) =>
        IsFor(command.Type, command.Body, command.Scope() is { } tenant ? TenantScope.Named(tenant) : default);

    private bool IsFor(string type, byte[] body, TenantScope scope) =>
        TimerTargets.NeededBy(_model, type, body, scope).Any(stream => Has(stream.Value));

    /// <summary>A timer replaces the earlier one of its name, and so does the cancellation that takes its place.</summary>
    private EventData? Replace(StreamId stream, EventData stored) => stored.Type switch
    {
        EngineEvents.Redacted when Read(stored) is EventRedacted e && Has(e.Stream) =>
            _codec.Encode(new AggregateDeleted(e.Stream, User: null, e.At)),
        EngineEvents.Scheduled when Read(stored) is CommandScheduled e && IsFor(e.Command, e.Body, _codec.Reserved.ScopeOf(stream)) =>
            _codec.Encode(new CancelledCommand(e.Name)),
        EngineEvents.Adopted when Read(stored) is TimerAdopted e && IsFor(e.Command) => _codec.Encode(new EventDeleted()),
        EngineEvents.TimerRedacted when Read(stored) is TimerRedacted e && (IsOwn(e.Timer, e.Command) || IsFor(e.Command)) =>
            _codec.Encode(new TimersEnded([e.Timer])),
        EngineEvents.Ended when Read(stored) is TimersEnded { Timers: [var timer], Failed: { } failed } ended
            && (IsOwn(timer, failed) || IsFor(failed)) => _codec.Encode(ended with { Failed = null }),
        OperatorAction.Type when stream == OperatorAction.Stream => WithoutReason(stored),
        _ => null,
    };

    /// <summary>The reason of a redaction goes with its aggregate, as it does in the notice.</summary>
    private EventData? WithoutReason(EventData stored) =>
        JsonNode.Parse(stored.Data.Span) is JsonObject action && (string?)action["stream"] is { } target && Has(target)
        && action.Remove("reason")
            ? stored with { Data = Encoding.UTF8.GetBytes(action.ToJsonString()) }
            : null;

    /// <returns>Null for a damaged event, which must not hold the deletion up.</returns>
    private object? Read(EventData stored)
    {
        try
        {
            return _codec.ReadWithoutUpcasts(stored.Type, stored.Data.Span);
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            return null;
        }
    }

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
