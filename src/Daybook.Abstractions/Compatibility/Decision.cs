using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Daybook;

public partial class Decision
{
    /// <summary>Records an event on the aggregate with that key. New code writes <c>Decision.On(key).Emit(event)</c>.</summary>
    /// <param name="key">The key as it appears in the command; null for the only aggregate of the handler.</param>
    /// <param name="event">A value of a registered event type.</param>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public static Decision Emit(object key, object @event) => Nothing.And(key, @event);

    /// <summary>Records one more event on the aggregate with that key. New code writes <c>.On(key).Emit(event)</c>.</summary>
    /// <inheritdoc cref="Emit(object, object)"/>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public Decision And(object key, object @event)
    {
        ArgumentNullException.ThrowIfNull(@event);
        return Plus(new Emission(key, @event));
    }

    // The overloads above also fit the indexed form of LINQ's Select, which would make events.Select(Decision.Emit) ambiguous.
    // These two are a better match for an index and return nothing, so the compiler drops that form.

    /// <summary>Guides overload resolution, and is not meant to be called.</summary>
    /// <exception cref="ArgumentException">Always: a number is not an event.</exception>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public static void Emit(object key, int @event) => Nothing.And(key, @event);

    /// <inheritdoc cref="Emit(object, int)"/>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    [SuppressMessage("Performance", "CA1822", Justification = "It has to be in the method group of the instance overloads.")]
    public void And(object key, int @event) => throw new ArgumentException("A number is not an event.", nameof(@event));
}
