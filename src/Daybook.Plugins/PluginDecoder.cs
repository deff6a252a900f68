using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Plugins;

/// <summary>Reads events for the projections and reactions of one plugin, as the types that this version of it knows. Any other is none of
/// its concern.</summary>
internal sealed class PluginDecoder(EventCodec codec) : IEventDecoder
{
    public object Decode(RecordedEvent recorded) => codec.IsKnown(recorded.Type) ? codec.Read(recorded.Type, recorded.Data.Span) : recorded;

    public ValueTask PrepareAsync(IReadOnlyList<RecordedEvent> events, CancellationToken cancellationToken) =>
        codec.Transform.PrepareAsync(events, cancellationToken);

    public bool Ignores(RecordedEvent recorded) => codec.IsIgnored(recorded.Type);
}
