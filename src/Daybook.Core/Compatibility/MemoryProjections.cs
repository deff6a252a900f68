using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.Projections.Memory;

public sealed partial class MemoryProjections
{
    /// <summary>Creates an empty sink with the default JSON options.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public MemoryProjections()
        : this(json: null)
    {
    }
}
