using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.Projections;

public sealed partial class DocumentFold<TDocument>
{
    /// <summary>Creates a fold of documents that are stored as JSON with the default options.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public DocumentFold(ProjectionId id, IDocumentProjection<TDocument> projection)
        : this(id, projection, new DocumentForm<TDocument>(DocumentJson.Own(DocumentJson.Default)))
    {
    }
}
