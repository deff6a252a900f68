using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Turns stored events into <see cref="EventRow"/>s. It needs no keys and no registered types, so no event parks the table.
/// </summary>
internal sealed class EventRowDecoder(CurrentModel models) : IEventDecoder
{
    private readonly ConditionalWeakTable<EventCodec, EventBodies> _bodies = [];

    /// <summary>Makes the bodies under the current model.</summary>
    public EventBodies Bodies => _bodies.GetValue(models.Now.Codec, static codec => new EventBodies(codec));

    /// <summary>The table has the application's events, and none of the engine's notices.</summary>
    public bool Ignores(RecordedEvent recorded) => EngineEvents.Has(recorded.Type) || EngineEvents.IsPartitionStream(recorded.Stream);

    public object Decode(RecordedEvent recorded) => RowOf(recorded);

    public EventRow RowOf(RecordedEvent recorded)
    {
        var (bodies, metadata) = (Bodies, recorded.Metadata);
        return new EventRow
        {
            Position = recorded.Position,
            Stream = Storable(recorded.Stream.Value),
            Version = recorded.Version.Value,
            Type = Storable(recorded.Type),
            Time = metadata.Time.UtcDateTime,
            Tenant = (models.Now.Codec.Reserved.ScopeOf(recorded).Tenant ?? metadata.Tenant) is { } tenant ? Storable(tenant) : null,
            CommandId = metadata.CommandId.Value,
            TransactionId = metadata.Size.IsBranch ? metadata.Origin.Transaction.ToString() : recorded.Position.ToString(),
            CorrelationId = metadata.CorrelationId is { } correlation ? Storable(correlation) : null,
            CausationId = metadata.CausationId is { } causation ? Storable(causation) : null,
            Tags = recorded.Tags is { } tags ? JsonOf(tags) : null,
            Body = bodies.Of(recorded),
            Sequence = OrderKey.TextOf(recorded),
            Omitted = bodies.OmittedOf(recorded.Type),
            PreparedIn = metadata.Origin.PreparedIn,
        };
    }

    private static string Storable(string text) => text.Replace('\0', '\uFFFD');

    private static byte[]? JsonOf(IReadOnlyList<string> tags)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartArray();
            foreach (var tag in tags)
                json.WriteStringValue(tag);
            json.WriteEndArray();
        }
        return StorableJson.Of(buffer.WrittenSpan);
    }
}
