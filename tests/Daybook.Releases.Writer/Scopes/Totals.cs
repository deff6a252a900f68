using Daybook.Projections;
using Daybook.Releases.Accounts;

namespace Daybook.Releases.Scopes;

public sealed record Total(decimal Amount);

/// <summary>Knows nothing of tenants: the book keeps its documents apart.</summary>
[Projection("totals", Version = 1)]
public sealed class Totals : IDocumentProjection<Total>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Moved ? [projected.Recorded.Stream.Value] : [];

    public Total? Apply(string key, Total? document, ProjectedEvent projected) =>
        new((document?.Amount ?? 0) + ((Moved)projected.Body).Amount);
}
