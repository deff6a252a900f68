using System.Reflection;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>Which events of a partition a projection, reaction or outlet gets. It passes over the others without decoding them.</summary>
/// <param name="Named">The stored names of the event types that its code mentions. Most readers never need them.</param>
internal sealed record EventAudience(Lazy<IReadOnlySet<string>> Named)
{
    private static readonly RangeFilter? s_timers = RangeFilter.Of(null, EngineEvents.OfTimers, null, RangeTraits.None);

    /// <summary>All events but those of the engine (<see cref="EngineEvents"/>).</summary>
    public static EventAudience Default { get; } = new(new Lazy<IReadOnlySet<string>>(new HashSet<string>()));

    /// <summary>The events of timers and nothing else, so that no event of the application can stop them.</summary>
    public static EventAudience Timers { get; } = new(new Lazy<IReadOnlySet<string>>(EngineEvents.OfTimers)) { GetsNamedOnly = true };

    /// <summary>Whether it gets the events of the engine that it does not name, too.</summary>
    public bool GetsEngineEvents { get; init; }

    /// <summary>Whether it gets foreign events (<see cref="IEventDecoder.IsForeign"/>) undecoded, instead of parking at them.</summary>
    public bool GetsForeignEvents { get; init; }

    /// <summary>Whether it gets only the events that it names, as the engine's own readers do.</summary>
    public bool GetsNamedOnly { get; init; }

    /// <summary>Whether it skips the events that an import has marked as history. The engine's own readers never do.</summary>
    public bool SkipsHistory { get; init; }

    /// <summary>Set for a read model that shows the journal as it is stored, and so is complete without deleted events. It decodes its
    /// events instead of the book's decoder.</summary>
    public IEventDecoder? Mirror { get; init; }

    /// <summary>Finds the types that its code uses; null if that cannot be read.</summary>
    public Func<EventUses?> Uses { get; init; } = static () => null;

    /// <summary>What a projection has limited itself to; null if it has not.</summary>
    public DeclaredEvents? Declared { get; init; }

    /// <summary>Returns the versions of the <see cref="Declared"/> types.</summary>
    public Func<EventVersions> Versions { get; init; } = static () => EventVersions.None;

    /// <summary>Returns the filter for the ranges that may have its events; null if it needs all.</summary>
    public Func<RangeFilter?>? Ranges => Declared is { } declared ? () => declared.FilterFor(Versions())
        : Named == Timers.Named ? static () => s_timers
        : null;

    /// <summary>The audience of a projection that a host runs.</summary>
    public static EventAudience In(ProjectionRunnerContext context, string projection) =>
        context.Audiences.GetValueOrDefault(projection, Default) with { Versions = () => context.Decoder.Versions };

    /// <summary>The application's events, and the public events of the engine that the code of a class mentions.</summary>
    public static EventAudience Of(Type reader) =>
        new(new Lazy<IReadOnlySet<string>>(() => TypeReflection.IsSupported ? MentionedEvents.In(reader) : Default.Named.Value))
        {
            Uses = () => TypeReflection.IsSupported ? MentionedEvents.UsesOf(reader) : null,
            Declared = DeclaredEvents.Of(reader),
        };

    /// <summary>The same for the code of a method.</summary>
    public static EventAudience Of(MethodInfo reader) =>
        new(new Lazy<IReadOnlySet<string>>(() => TypeReflection.IsSupported ? MentionedEvents.In(reader) : Default.Named.Value))
        {
            Uses = () => TypeReflection.IsSupported ? MentionedEvents.UsesOf(reader) : null,
        };

    public bool Gets(RecordedEvent recorded) =>
        ((!GetsNamedOnly && (GetsEngineEvents || !EngineEvents.Has(recorded.Type))) || Named.Value.Contains(recorded.Type))
        && Declared?.Includes(recorded, Versions()) != false
        && !(SkipsHistory && !GetsNamedOnly && recorded.Metadata.Size.IsHistory);

    /// <summary>A reader that has a class for an unregistered type needs its events, so it parks at them.</summary>
    public bool GetsUndecoded(RecordedEvent recorded, IEventDecoder decoder) =>
        GetsForeignEvents && decoder.IsForeign(recorded) && !Named.Value.Contains(recorded.Type);

    /// <summary>A batch without the events that it does not get.</summary>
    public FeedBatch Narrow(FeedBatch batch) =>
        batch.Events.All(Gets) ? batch : new FeedBatch(batch.First, batch.Next, [.. batch.Events.Where(Gets)]);
}
