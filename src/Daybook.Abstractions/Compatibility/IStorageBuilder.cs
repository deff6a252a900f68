using System.ComponentModel;
using System.Runtime.CompilerServices;
using Daybook.Projections;

namespace Daybook;

public partial interface IStorageBuilder
{
    /// <summary>Adds a projection that the caller creates itself.</summary>
    /// <param name="open">Creates the projection's writer from the book's sink and the container, if there is one.</param>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    void AddProjectionWriter(Func<IProjectionSink, IServiceProvider?, IProjectionWriter> open) => throw OlderImplementation.Lacks(this);
}
