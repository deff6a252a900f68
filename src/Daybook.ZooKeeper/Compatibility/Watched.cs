using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.ZooKeeper;

public sealed partial record Watched<T>
{
    /// <summary>Pairs a value with the news of its change, for example in a test.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public Watched(T Value, Task<WatchEvent> Changed) => (this.Value, this.Changed) = (Value, Changed);

    /// <summary>Returns both parts.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void Deconstruct(out T Value, out Task<WatchEvent> Changed) => (Value, Changed) = (this.Value, this.Changed);
}
