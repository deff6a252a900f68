using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.Projections;

public sealed partial class ProjectionPace
{
    /// <summary>Creates a throttle for projection work that runs on the thread pool.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public ProjectionPace(double share, TimeProvider time)
        : this(share, time, scheduler: null)
    {
    }
}
