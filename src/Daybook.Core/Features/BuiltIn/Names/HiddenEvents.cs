using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>Finds the consumers that handle only the old type of an upcast. They would pass over those events, and not return.</summary>
/// <param name="events">The events and upcasts.</param>
/// <param name="known">Has the changes that the application accepts; null for none.</param>
internal sealed class HiddenEvents(RegisteredEvents events, KnownShapes? known)
{
    /// <summary>The refusals that classes show before they are created.</summary>
    public IEnumerable<string> From(IEnumerable<(string Name, Type Class)> consumers) => events.Upcasts.Count == 0 ? []
        : consumers.Where(each => !CodeOrigin.IsDaybook(each.Class.Assembly))
            .Select(each => From(IdOf(each.Name, each.Class), EventAudience.Of(each.Class))).OfType<string>();

    /// <returns>The refusal; null if there is none.</returns>
    public string? From(ProjectionId consumer, EventAudience audience)
    {
        if (events.Upcasts.Count == 0)
            return null;
        var found = (audience.Handled is { } handled ? EventUses.Of(handled()) : audience.Uses())?.FindMissed(events)
            ?? (TypeReflection.IsSupported && audience.Code is Type type ? MissedBySelector(type) : null);
        if (found is not var (old, read))
            return null;
        var id = DeclaredNames.IdOf(old.Name, read.Name);
        return known?.IsAccepted(consumer.PlainName, id) == true ? null
            : $"{consumer.Label} handles '{old}', but would never get such an event: an upcast reads it as '{read}'. Handle that type " +
            "instead, or remove the code for the old one. A projection then needs a new Version. If this is intended, call " +
            $"AcceptShape(\"{consumer.PlainName}\", \"{id}\") on the builder.";
    }

    private static ProjectionId IdOf(string name, Type type) => new(name, type.GetCustomAttribute<ProjectionAttribute>()?.Version ?? 1);

    /// <summary>The rest of a class may have been changed to the new type, and the method that selects its events not.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private (Type Old, Type New)? MissedBySelector(Type consumer) =>
        new[] { nameof(IReaction.Concerns), nameof(IDocumentProjection<>.KeysOf) }
            .Select(name => consumer.GetMethod(name, [typeof(ProjectedEvent)])).OfType<MethodInfo>().Select(MentionedEvents.UsesOf)
            .Select(uses => uses.FindMissed(events) is { } found && (uses.IsComplete || uses.Listed.Contains(found.Old))
                ? found
                : ((Type, Type)?)null)
            .FirstOrDefault(found => found is not null);
}
