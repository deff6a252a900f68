using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>The types that the code of a projection, reaction or outlet uses.</summary>
/// <param name="Names">The stored names of the event types that it mentions.</param>
/// <param name="Mentioned">All types that it mentions.</param>
/// <param name="Tested">The types that it expects events to have.</param>
internal sealed record EventUses(IReadOnlySet<string> Names, IReadOnlySet<Type> Mentioned, IReadOnlySet<Type> Tested)
{
    private volatile Tuple<RegisteredEvents, bool>? _takesClasses;

    /// <summary>Whether it tests for a <see cref="RecordedEvent"/> as the body of an event.</summary>
    public bool TestsForRawBody { get; init; }

    /// <summary>False if it may handle further types, in code that could not be read.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>Those of the <see cref="Tested"/> types that it names with <c>typeof</c>, as in a set of the types that it handles.
    /// </summary>
    public IReadOnlySet<Type> Listed { get; init; } = new HashSet<Type>();

    /// <summary>The uses of code that has a handler for each of some types.</summary>
    public static EventUses Of(IReadOnlySet<Type> handled) => new(new HashSet<string>(), handled, handled);

    public static IEnumerable<Type> OfApplication(RegisteredEvents events) =>
        events.Types.Values.Where(type => !CodeOrigin.IsDaybook(type.Assembly));

    /// <summary>Whether it asks for undecoded events, or uses no event class of the application.</summary>
    public bool TakesRawEvents(RegisteredEvents events)
    {
        if (_takesClasses is not { } known || !ReferenceEquals(known.Item1, events))
            _takesClasses = known = new(events, OfApplication(events).Any(each => Tested.Any(type => Selects(type, each))));
        return TestsForRawBody || !known.Item2;
    }

    /// <summary>An event type that it handles but never gets, with the unhandled type that upcasts make of it.</summary>
    public (Type Old, Type New)? FindMissed(RegisteredEvents events)
    {
        foreach (var old in events.Upcasts.Select(upcast => upcast.From).Where(old => Tested.Any(type => Selects(type, old))))
        {
            var read = events.VersionsOf(old).Last();
            if (!Mentioned.Contains(read)
                && !Tested.Any(type => read.IsAssignableFrom(type) || (type != typeof(object) && type.IsAssignableFrom(read))))
                return (old, read);
        }
        return null;
    }

    /// <summary>Code may also test for a base type or an interface of the application.</summary>
    private static bool Selects(Type tested, Type @event) =>
        tested.IsAssignableFrom(@event) && !CodeOrigin.IsPlatform(tested.Assembly.GetName());
}
