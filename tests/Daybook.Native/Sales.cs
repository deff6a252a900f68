using Daybook.Projections;

namespace Daybook.Native;

/// <summary>What a customer has bought.</summary>
public sealed record Sales(decimal Total, int Reminders);

[Projection("sales")]
public sealed class SalesOfOrders : ILookupProjection<Sales>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected, IDocuments<Sales> documents) => projected.Body switch
    {
        Ordered => ["all"],
        Reminded => ["all"],
        _ => [],
    };

    public Sales? Apply(string key, Sales? document, ProjectedEvent projected, IDocuments<Sales> documents)
    {
        var sales = documents.Find(key) ?? new(0, 0);
        return projected.Body is Ordered ordered
            ? sales with { Total = sales.Total + ordered.Lines.Sum(line => line.Count * line.Price) }
            : sales with { Reminders = sales.Reminders + 1 };
    }
}
