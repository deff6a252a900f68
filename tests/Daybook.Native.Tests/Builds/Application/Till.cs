using System.Diagnostics;
using System.Text.Json.Serialization;
using Daybook;
using Daybook.Projections;

namespace Shop;

public sealed record Sell(string Till, int Price, int Count);

[EventType("sold.v1")]
public sealed record Sold(int Price, int Count)
{
    [DerivedValue]
    public int Total { get; } = Price * Count;
}

[EventType("voided.v1", ChangesState = false)]
public sealed record Voided;

public sealed record Till(int Sales, int Total)
{
    public static Till Create(Sold e) => new(1, e.Total);

    public Till Apply(Sold e) => e.Count > 0 && e.Price > 0 ? new(Sales + 1, Total + e.Total) : this;
}

public static class Handlers
{
    public static Decision Handle(Sell c, Till? till) => Decision.Emit(new Sold(c.Price, c.Count));
}

public sealed record Receipt(int Price, int Count)
{
    public int Total => Price * Count;

    public int Tax { get; } = Price * Count / 10;

    [DerivedValue]
    public bool IsLarge => Count > 1;
}

[Projection("receipts")]
public sealed class Receipts : IDocumentProjection<Receipt>, IIndexedProjection<Receipt>
{
    public void DeclareIndexes(DocumentIndexes<Receipt> indexes)
    {
        indexes.By(receipt => receipt.Total);
        indexes.By(receipt => receipt.IsLarge).ThenBy(receipt => receipt.Price);
    }

    public IEnumerable<string> KeysOf(ProjectedEvent projected)
    {
        Debug.Assert(projected.Body is not Voided, "Only a Debug build mentions this type.");
        return projected.Body is Sold sold ? [$"sale-{sold.Count}"] : [];
    }

    public Receipt? Apply(string key, Receipt? document, ProjectedEvent projected) =>
        projected.Body is Sold sold ? new(sold.Price, sold.Count) : document;
}

[BookModel]
[JsonSerializable(typeof(Sell))]
[JsonSerializable(typeof(Sold))]
[JsonSerializable(typeof(Voided))]
[JsonSerializable(typeof(Till))]
[JsonSerializable(typeof(Receipt))]
public sealed partial class TillModel : JsonSerializerContext;
