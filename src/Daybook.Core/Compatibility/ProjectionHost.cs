using System.ComponentModel;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

public sealed partial class ProjectionHost
{
    /// <summary>Creates a host that runs on the thread pool.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public ProjectionHost(
        IEnumerable<IProjectionWriter> writers, IEventDecoder decoder, ProjectionOptions? options, TimeProvider time, Random random,
        ILogger<ProjectionHost>? logger)
        : this(writers, decoder, options, time, random, logger, scheduler: null)
    {
    }
}
