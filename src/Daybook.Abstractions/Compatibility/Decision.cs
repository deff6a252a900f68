using System.ComponentModel;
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
}
