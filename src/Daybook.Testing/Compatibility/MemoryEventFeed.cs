using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.Testing.Projections;

public sealed partial class MemoryEventFeed
{
    /// <summary>Creates a feed that runs on the thread pool.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public MemoryEventFeed(PartitionId partition, long epoch)
        : this(partition, epoch, scheduler: null)
    {
    }
}
