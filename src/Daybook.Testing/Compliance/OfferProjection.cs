using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Projections;

namespace Daybook.Testing.Compliance;

internal enum OfferState
{
    Open,
    Sold,
    Closed,
}

internal sealed record OfferPlace([property: JsonPropertyName("the \"city\"'s, {name}")] string City);

/// <summary>A document with a property of each kind that queries compare. It is also the event that stores it.</summary>
internal sealed record Offer(string Id)
{
    public string? Title { get; init; }

    public decimal Price { get; init; }

    public double Weight { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Rank { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Views { get; init; }

    public byte Stars { get; init; }

    public char Grade { get; init; } = 'a';

    public bool IsNew { get; init; }

    public OfferState State { get; init; }

    [JsonConverter(typeof(JsonStringEnumConverter<OfferState>))]
    public OfferState? Named { get; init; }

    public DateTimeOffset At { get; init; }

    public DateTime Clock { get; init; }

    public DateOnly Day { get; init; }

    [JsonConverter(typeof(DayFirstConverter))]
    public DateOnly DayFirst { get; init; }

    public TimeOnly Opens { get; init; }

    public TimeSpan Lasting { get; init; }

    public Guid Seller { get; init; }

    public OfferPlace? Place { get; init; }

    public long Serial { get; init; }

    public float Ratio { get; init; }

    [JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
    public double Score { get; init; }

    [JsonPropertyName("ends"), JsonConverter(typeof(UnixSecondsConverter))]
    public DateTimeOffset Ends { get; init; }

    [JsonConverter(typeof(NegatingConverter))]
    public short Debt { get; init; }

    public OfferCode Code { get; init; } = new("");

    public Dictionary<string, double>? Stock { get; init; }

    public JsonElement? Extra { get; init; }

    public int DoubleStars => Stars * 2;

    public int StarsAbovePar => Stars - Par.Value;

    /// <summary>Stands in for a clock: it changes after the documents are written.</summary>
    public static AsyncLocal<int> Par { get; } = new();
}

/// <summary>Stores each <see cref="Offer"/>. An event that is a string deletes the offer with that key.</summary>
[Projection("offers")]
internal sealed class OfferProjection : IDocumentProjection<Offer>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Body is Offer offer ? offer.Id : (string)projected.Body];

    public Offer? Apply(string key, Offer? document, ProjectedEvent projected) => projected.Body as Offer;
}

/// <summary>The same, with indexes of every kind of value, in both directions and on several properties.</summary>
[Projection("indexed_offers")]
internal sealed class IndexedOfferProjection : IDocumentProjection<Offer>, IIndexedProjection<Offer>
{
    private readonly OfferProjection _offers = new();

    public static string[] Properties { get; } =
    [
        nameof(Offer.Title), nameof(Offer.Price), nameof(Offer.Rank), nameof(Offer.At), nameof(Offer.IsNew), nameof(Offer.State),
        nameof(Offer.Clock), nameof(Offer.Weight), nameof(Offer.Score),
    ];

    public void DeclareIndexes(DocumentIndexes<Offer> indexes)
    {
        indexes.By(o => o.Title);
        indexes.ByDescending(o => o.Price).ThenBy(o => o.Rank);
        indexes.ByDescending(o => o.At);
        indexes.By(o => o.Rank).ThenByDescending(o => o.At);
        indexes.By(o => o.State).ThenByDescending(o => o.At);
        indexes.By(o => o.IsNew).ThenByDescending(o => o.Title).ThenBy(o => o.Price);
        indexes.By(o => o.Clock);
        indexes.By(o => o.Weight);
        indexes.ByDescending(o => o.Score);
    }

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => _offers.KeysOf(projected);

    public Offer? Apply(string key, Offer? document, ProjectedEvent projected) => _offers.Apply(key, document, projected);
}
