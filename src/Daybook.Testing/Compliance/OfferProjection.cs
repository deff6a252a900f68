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
