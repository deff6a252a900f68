using System.Text.Json.Serialization;
using Daybook.Projections;

namespace Daybook.Postgres.Tests.Queries;

[Flags]
internal enum Care : byte
{
    None = 0,
    Fragile = 1,
    Cold = 2,
    Urgent = 128,
}

internal sealed record ParcelLine(string Sku, int Quantity, decimal Price, BuyerId Maker, string[] Marks);

internal sealed record Parcel(
    int Id, string Title, string? Note, int Count, int? Limit, long Serial, decimal Price, decimal Paid, double Weight, Care Care,
    [property: JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))] DayOfWeek Pickup, bool? IsGift, DateTimeOffset At, DateTime Due,
    DateOnly Day, string[] Tags, List<int> Sizes, HashSet<string> Zones, IReadOnlyList<ParcelLine> Lines, Dictionary<string, int> Stock,
    IReadOnlyDictionary<string, string?> Labels, Dictionary<string, int> Loose)
{
    /// <summary>Ignores case, which its JSON does not show.</summary>
    public Dictionary<string, int> Loose { get; init; } = new(Loose ?? [], StringComparer.OrdinalIgnoreCase);
}

[Projection("parcels")]
internal sealed class Parcels : IDocumentProjection<Parcel>, IIndexedProjection<Parcel>
{
    public void DeclareIndexes(DocumentIndexes<Parcel> indexes)
    {
        indexes.By(o => o.Count);
        indexes.ByEach(o => o.Tags);
        indexes.ByEach(o => o.Sizes);
        indexes.ByEach(o => o.Lines, line => line.Sku);
        indexes.ByEach(o => o.Lines, line => line.Maker);
        indexes.ByWords(o => o.Title, o => o.Note);
    }

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [$"{((Parcel)projected.Body).Id:D5}"];

    public Parcel? Apply(string key, Parcel? document, ProjectedEvent projected) => (Parcel)projected.Body;
}
