using Daybook.Core.Consumers;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>Reads event bodies for projections with the book's codec.</summary>
internal sealed class CodecDecoder(CurrentModel models) : IEventDecoder
{
    public CurrentModel Models => models;

    /// <summary>Null in a book that has no read model of states.</summary>
    public StateRedactions? States { get; set; }

    IReadOnlyList<string>? IEventDecoder.AllowedPrefixes => models.Now.Codec.Reserved.AllowedPrefixes;

    RegisteredEvents IEventDecoder.Registered => models.Now.Codec.Registered;

    KnownShapes IEventDecoder.Known => models.Now.Shapes.Known;

    EventVersions IEventDecoder.Versions => models.Now.Codec.Versions;

    public object? Decode(RecordedEvent recorded)
    {
        var codec = models.Now.Codec;
        return codec.IsKnown(recorded.Type) ? SharedBodies.Read(codec, recorded) : null;
    }

    public ValueTask PrepareAsync(IReadOnlyList<RecordedEvent> events, CancellationToken cancellationToken) => States is null
        ? models.Now.Codec.PrepareAsync(events, cancellationToken)
        : PrepareAsync(States, events, cancellationToken);

    string IEventDecoder.Redact(RecordedEvent? recorded, string text) => models.Now.Codec.Transform.Redact(recorded, text);

    public bool Ignores(RecordedEvent recorded) => models.Now.Codec.IsIgnored(recorded.Type) || models.Tenants.IsDeleted(recorded.Stream);

    bool IEventDecoder.IsDeleted(RecordedEvent recorded) => models.Tenants.IsDeleted(recorded.Stream);

    bool IEventDecoder.HasOtherSubject(RecordedEvent recorded) => models.Now.Codec.Transform.DependsOnOthers(recorded);

    int IEventDecoder.Erasures => models.Erasures;

    /// <summary>The engine's own events are in no tenant's stream.</summary>
    bool IEventDecoder.IsOfDeletedTenant(string stream, string? tenant) =>
        models.Tenants.Hides(stream) || (models.Tenants.IsDeleted(tenant) && EngineEvents.IsPartitionStream(new StreamId(stream)));

    bool IEventDecoder.Applies(TenantDeleted notice) => models.Tenants.IsDeleted(notice.Tenant);

    bool IEventDecoder.IsForeign(RecordedEvent recorded) =>
        !models.Now.Codec.IsKnown(recorded.Type) && models.Now.AggregateOf(recorded.Stream) is null;

    private async ValueTask PrepareAsync(StateRedactions states, IReadOnlyList<RecordedEvent> events, CancellationToken cancellationToken)
    {
        await states.PrepareAsync(events, cancellationToken).ConfigureAwait(false);
        await models.Now.Codec.PrepareAsync(events, cancellationToken).ConfigureAwait(false);
    }
}
