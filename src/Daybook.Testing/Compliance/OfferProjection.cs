using System.Globalization;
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
}

/// <summary>Writes dates in a format that does not sort.</summary>
internal sealed class DayFirstConverter : JsonConverter<DateOnly>
{
    public override DateOnly Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        DateOnly.ParseExact(reader.GetString()!, "dd.MM.yyyy", CultureInfo.InvariantCulture);

    public override void Write(Utf8JsonWriter writer, DateOnly value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString("dd.MM.yyyy", CultureInfo.InvariantCulture));
}

/// <summary>Stores each <see cref="Offer"/>. An event that is a string deletes the offer with that key.</summary>
[Projection("offers")]
internal sealed class OfferProjection : IDocumentProjection<Offer>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Body is Offer offer ? offer.Id : (string)projected.Body];

    public Offer? Apply(string key, Offer? document, ProjectedEvent projected) => projected.Body as Offer;
}
