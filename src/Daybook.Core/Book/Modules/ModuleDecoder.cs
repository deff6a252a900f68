using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>Decodes events for the projections and reactions of one module, as the types that it knows. Others stay encoded.</summary>
internal sealed class ModuleDecoder(EventCodec codec, KnownShapes known) : IEventDecoder
{
    IReadOnlyList<string>? IEventDecoder.AllowedPrefixes => codec.Reserved.AllowedPrefixes;

    RegisteredEvents IEventDecoder.Registered => codec.Registered;

    KnownShapes IEventDecoder.Known => known;

    EventVersions IEventDecoder.Versions => codec.Versions;

    public object Decode(RecordedEvent recorded) => codec.IsKnown(recorded.Type) ? codec.Read(recorded) : recorded;

    public ValueTask PrepareAsync(IReadOnlyList<RecordedEvent> events, CancellationToken cancellationToken) =>
        codec.PrepareAsync(events, cancellationToken);

    public bool Ignores(RecordedEvent recorded) => codec.IsIgnored(recorded.Type);
}
