using System.Reflection;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>Which events of a partition a projection, reaction or outlet gets. It passes over the others without decoding them.</summary>
/// <param name="Named">The stored names of the event types that it declares or its code mentions. Most readers never need them.</param>
internal sealed record EventAudience(Lazy<IReadOnlySet<string>> Named)
{
    private static readonly RangeFilter? s_timers = RangeFilter.Of(null, EngineEvents.OfTimers, null, RangeTraits.None);

    /// <summary>All events but those of the engine (<see cref="EngineEvents"/>).</summary>
    public static EventAudience Default { get; } = new(new Lazy<IReadOnlySet<string>>(new HashSet<string>()));

    /// <summary>The events of timers and nothing else, so that no event of the application can stop them.</summary>
    public static EventAudience Timers { get; } = new(new Lazy<IReadOnlySet<string>>(EngineEvents.OfTimers)) { GetsNamedOnly = true };

    /// <summary>Whether it gets the events of the engine that it does not name, too.</summary>
    public bool GetsEngineEvents { get; init; }

    /// <summary>Whether it gets foreign events (<see cref="IEventDecoder.IsForeign"/>) undecoded, if it takes raw events.</summary>
    public bool GetsForeignEvents { get; init; }

    /// <summary>Whether it gets only the events that it names, as the engine's own readers do.</summary>
    public bool GetsNamedOnly { get; init; }

    /// <summary>Whether it skips the events that an import has marked as history. The engine's own readers never do.</summary>
    public bool SkipsHistory { get; init; }

    /// <summary>Set for a read model that shows the journal as it is stored, and so is complete without deleted events. It decodes its
    /// events instead of the book's decoder.</summary>
    public IEventDecoder? Mirror { get; init; }

    /// <summary>False for the engine's own readers. Timers, redactions and deletions depend on those.</summary>
    public bool CanBePaused => !GetsNamedOnly && Mirror is null;

    /// <summary>Finds the types that its code uses; null if that cannot be read.</summary>
    public Func<EventUses?> Uses { get; init; } = static () => null;

    /// <summary>Its class, or the method that selects its events; null for the engine's own readers.</summary>
    public MemberInfo? Code { get; init; }

    /// <summary>Returns the types for which it has registered handlers; null if only its code shows what it handles.</summary>
    public Func<IReadOnlySet<Type>>? Handled { get; init; }

    /// <summary>Whether it may handle events of the engine that are not <see cref="Named"/>.</summary>
    public Func<bool> IsUnsure { get; init; } = static () => false;

    /// <summary>Decides about those events; null for a reader that is never unsure.</summary>
    public NoticeProbe? Probe { get; init; }

    /// <summary>Whether it is a document projection, whose code gets the deletion of a tenant only if it handles that.</summary>
    public bool KeepsDocuments { get; init; }

    /// <summary>What a projection has limited itself to; null if it has not.</summary>
    public DeclaredEvents? Declared { get; init; }

    /// <summary>The aggregates whose states are its documents; null for any other consumer.</summary>
    public IStateSource? States { get; init; }

    /// <summary>The order that a projection of the application asks for; null for any other consumer.</summary>
    public OrderRule? Order { get; init; }

    /// <inheritdoc cref="ProjectionAttribute.Handles"/>
    public HandledRemovals Handles { get; init; }

    /// <summary>Returns the versions of the <see cref="Declared"/> types.</summary>
    public Func<EventVersions> Versions { get; init; } = static () => EventVersions.None;

    /// <summary>Returns the filter for the ranges that may have its events; null if it needs all.</summary>
    public Func<RangeFilter?>? Ranges => Declared is { } declared
        ? () => declared.FilterFor(Versions(), withRedactions: Named.Value.Contains(EngineEvents.Redacted) || IsUnsure())
        : Named == Timers.Named ? static () => s_timers
        : null;

    /// <summary>See <see cref="EventUses.TakesRawEvents"/>.</summary>
    private Func<RegisteredEvents, bool> TakesRawEvents { get; init; } = static _ => true;

    /// <summary>How many partitions it gets in one order; 0 if they come independently.</summary>
    private int MergedPartitions { get; init; }

    /// <summary>This audience for a consumer that follows the book's order, and so gets each erasure once.</summary>
    public EventAudience InOrderOf(int partitions) => this with { MergedPartitions = partitions };

    /// <summary>The audience of a projection that a host runs.</summary>
    public static EventAudience In(ProjectionRunnerContext context, string projection) =>
        context.Audiences.GetValueOrDefault(projection, Default) with { Versions = () => context.Decoder.Versions };

    /// <summary>The application's events, and the public events of the engine that a class declares or its code mentions.</summary>
    public static EventAudience Of(Type reader) =>
        Of(reader, DeclaredEvents.Of(reader), () => TypeReflection.IsSupported ? MentionedEvents.UsesOf(reader) : null);

    /// <summary>The same for a method.</summary>
    public static EventAudience Of(MethodInfo reader) =>
        Of(reader, null, () => TypeReflection.IsSupported ? MentionedEvents.UsesOf(reader) : null);

    /// <summary>Whether it is known to get an event.</summary>
    public bool Gets(RecordedEvent recorded) =>
        ((!GetsNamedOnly && (GetsEngineEvents || !EngineEvents.Has(recorded.Type))) || Named.Value.Contains(recorded.Type))
        && Selects(recorded);

    /// <summary>Whether it gets an event, or <see cref="Admit"/> must decide that once the event is decoded.</summary>
    public bool MayGet(RecordedEvent recorded) => Gets(recorded)
        || (recorded.Type is EngineEvents.Redacted or EngineEvents.Cancelled && Probe?.IsExcused(recorded) == false && IsUnsure()
            && Selects(recorded));

    /// <summary>A decoded event that passed <see cref="MayGet"/>, as the consumer gets it; null if it does not.</summary>
    public ProjectedEvent? Admit(ProjectedEvent projected, string consumer, ILogger logger) => projected.Recorded.Type switch
    {
        TenantDeleted.Type when KeepsDocuments => projected with
        {
            IsHandledDeletion = Named.Value.Contains(TenantDeleted.Type) || (IsUnsure() && Probe?.Recognizes(projected) == true),
        },
        EngineEvents.Redacted or EngineEvents.Cancelled when !Gets(projected.Recorded) => Probe?.Admit(projected, consumer, logger),
        _ => projected,
    };

    /// <summary>Applies <see cref="Admit"/> to a batch, in place.</summary>
    public DecodedBatch Sift(DecodedBatch batch, string consumer, ILogger logger)
    {
        var (events, kept) = (batch.Events, 0);
        for (var i = 0; i < events.Count; i++)
        {
            if (Admit(events[i], consumer, logger) is { } admitted)
                events[kept++] = admitted;
        }
        events.RemoveRange(kept, events.Count - kept);
        return batch;
    }

    /// <summary>A reader of event classes may need an unregistered type, so it parks at such events.</summary>
    public bool GetsUndecoded(RecordedEvent recorded, IEventDecoder decoder) =>
        GetsForeignEvents && decoder.IsForeign(recorded) && !Named.Value.Contains(recorded.Type) && Handled is null
        && TakesRawEvents(decoder.Registered);

    /// <summary>A batch without the events that it is known not to get.</summary>
    public FeedBatch Narrow(FeedBatch batch) =>
        batch.Events.All(MayGet) ? batch : new FeedBatch(batch.First, batch.Next, [.. batch.Events.Where(MayGet)]);

    private static EventAudience Of(MemberInfo reader, DeclaredEvents? declared, Func<EventUses?> read)
    {
        var (uses, received) = (new Lazy<EventUses?>(read), reader.GetCustomAttribute<ReceivesEngineEventsAttribute>()?.Events);
        string[] names = [.. (received ?? []).Select(type => NameOf(type, reader)), .. declared?.EngineTypes ?? []];
        return new(new Lazy<IReadOnlySet<string>>(() => names.Concat(uses.Value?.Names ?? Enumerable.Empty<string>()).ToHashSet()))
        {
            Code = reader,
            Uses = read,
            TakesRawEvents = events => uses.Value?.TakesRawEvents(events) ?? !EventUses.OfApplication(events).Any(),
            Declared = declared,
            Order = OrderRule.Of(reader),
            Handles = reader.GetCustomAttribute<ProjectionAttribute>()?.Handles ?? HandledRemovals.None,
            IsUnsure = () => received is null && uses.Value?.IsComplete != true,
        };
    }

    private static string NameOf(Type? received, MemberInfo reader) =>
        received?.GetCustomAttribute<EventTypeAttribute>()?.Name is { } name && name.StartsWith("daybook.", StringComparison.Ordinal)
            ? name
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"[ReceivesEngineEvents] of '{reader.Name}' lists '{received?.Name}', which is not an event of the engine. Remove it; " +
                "the application's events need no declaration.");

    private bool Selects(RecordedEvent recorded) =>
        Declared?.Includes(recorded, Versions()) != false && !(SkipsHistory && !GetsNamedOnly && recorded.Metadata.Size.IsHistory)
        && !EngineEvents.IsEarlyErasure(recorded, MergedPartitions);
}
