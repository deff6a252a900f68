using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.ZooKeeper;

public sealed partial record Watched<T>
{
    /// <summary>Creates an instance from a value and a task that signals its change, for example in a test.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public Watched(T Value, Task<WatchEvent> Changed) => (this.Value, this.Changed) = (Value, Changed);

    /// <summary>Deconstructs the instance into the value and the task that signals its change.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void Deconstruct(out T Value, out Task<WatchEvent> Changed) => (Value, Changed) = (this.Value, this.Changed);
}
