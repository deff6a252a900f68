namespace Daybook.Core.Model;

/// <summary>An upcast as the application has registered it.</summary>
internal sealed record EventUpcast(Type From, Type To, Delegate Code);

/// <summary>Everything in a model that decides what a stored event is read as.</summary>
/// <param name="Types">The event types by their stored names.</param>
/// <param name="Upcasts">The upcasts.</param>
/// <param name="Ignored">The stored names of the events that are skipped.</param>
internal sealed record RegisteredEvents(
    IReadOnlyDictionary<string, Type> Types, IReadOnlyList<EventUpcast> Upcasts, IReadOnlyList<string> Ignored)
{
    public static RegisteredEvents None { get; } = new(new Dictionary<string, Type>(), [], []);

    /// <summary>A type, and those that upcasts make of it one after the other.</summary>
    public IEnumerable<Type> VersionsOf(Type type)
    {
        var seen = new HashSet<Type>();
        for (var next = type; next is not null && seen.Add(next); next = Upcasts.FirstOrDefault(upcast => upcast.From == next)?.To)
            yield return next;
    }
}
