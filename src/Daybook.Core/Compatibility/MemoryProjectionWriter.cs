using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.Projections.Memory;

public sealed partial class MemoryProjectionWriter<TDocument>
{
    /// <summary>Creates a writer with the default JSON options.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public MemoryProjectionWriter(IDocumentProjection<TDocument> projection)
        : this(projection, json: null)
    {
    }
}
