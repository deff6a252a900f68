using Daybook.Projections;

namespace Daybook.Core.Tests.Refolds;

[EventType("market.joined.v1")]
public sealed record Joined([PersonalData] string? Name);

[EventType("market.sold.v1")]
public sealed record Sold([DataSubject] string Buyer, [PersonalData] string? Email, string Stall, string Note, int Amount);

[EventType("market.metered.v1")]
public sealed record Metered(int Units);

public sealed record Buyer
{
    public static Buyer Create(Joined e) => new();
}

public sealed record Sale
{
    public static Sale Create(Sold e) => new();

    public Sale Apply(Sold e) => this;
}

public sealed record Meter(int Units)
{
    public static Meter Create(Metered e) => new(e.Units);

    public Meter Apply(Metered e) => new(Units + e.Units);
}

public sealed record Join(string Buyer, [PersonalData] string Name);

public sealed record Sell(string Sale, [DataSubject] string Buyer, [PersonalData] string Email, string Stall, string Note, int Amount);

/// <summary>A transaction that adds the same line to two sales.</summary>
public sealed record SellTwice(string Left, string Right, [DataSubject] string Buyer, [PersonalData] string Email, string Stall);

public sealed record ReadMeter(string Meter, int Units);

public static class MarketHandlers
{
    public static Decision Handle(Join c, Buyer? buyer) => Decision.Emit(new Joined(c.Name));

    public static Decision Handle(Sell c, Sale? sale) => Decision.Emit(new Sold(c.Buyer, c.Email, c.Stall, c.Note, c.Amount));

    public static Decision Handle(SellTwice c, Sale? left, Sale? right) =>
        Decision.On(c.Left).Emit(new Sold(c.Buyer, c.Email, c.Stall, "pair", 1))
            .On(c.Right).Emit(new Sold(c.Buyer, c.Email, c.Stall, "pair", 1));

    public static Decision Handle(ReadMeter c, Meter? meter) => Decision.Emit(new Metered(c.Units));
}

public sealed record StallLog(int Sum, string Notes);

/// <summary>A sum over many streams, and a text that depends on the order.</summary>
[Projection("stalls", Categories = ["sale"])]
public sealed class Stalls : IDocumentProjection<StallLog>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Sold sold ? [sold.Stall] : [];

    public StallLog? Apply(string key, StallLog? document, ProjectedEvent projected) =>
        projected.Body is Sold sold ? new((document?.Sum ?? 0) + sold.Amount, $"{document?.Notes}{sold.Note};") : document;
}

public sealed record Mentions(int Count);

/// <summary>Its keys are the values that get removed.</summary>
[Projection("mentions", Categories = ["sale"], Order = ProjectionOrder.ByPartition)]
public sealed class MentionCounts : IDocumentProjection<Mentions>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Sold sold ? [sold.Email ?? "nobody", sold.Note] : [];

    public Mentions? Apply(string key, Mentions? document, ProjectedEvent projected) => new((document?.Count ?? 0) + 1);
}

public sealed record Previous(string? Note);

/// <summary>Copies a stall's last note to the next sale, by a lookup.</summary>
[Projection("previous", Categories = ["sale"])]
public sealed class PreviousNotes : ILookupProjection<Previous>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected, IDocuments<Previous> documents) =>
        projected.Body is Sold { Note: not "pair" } sold ? [projected.Recorded.Stream.Value, sold.Stall] : [];

    public Previous? Apply(string key, Previous? document, ProjectedEvent projected, IDocuments<Previous> documents) =>
        projected.Body is Sold sold ? new(key == sold.Stall ? sold.Note : documents.Find(sold.Stall)?.Note) : document;
}

public sealed record Usage(int Units);

/// <summary>Its events may expire.</summary>
[Projection("usage", Categories = ["meter"], Types = ["market.metered.v1"])]
public sealed class MeterUsage : IDocumentProjection<Usage>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Metered ? ["all"] : [];

    public Usage? Apply(string key, Usage? document, ProjectedEvent projected) =>
        new((document?.Units ?? 0) + ((Metered)projected.Body).Units);
}

public sealed record Receipt(string Lines);

/// <summary>One document for each sale, under the name of its stream.</summary>
[Projection("receipts", Categories = ["sale"])]
public sealed class Receipts : IDocumentProjection<Receipt>
{
    public static string LineOf(Sold sold) => $"{sold.Email} {sold.Note};";

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Sold ? [projected.Recorded.Stream.Value] : [];

    public Receipt? Apply(string key, Receipt? document, ProjectedEvent projected) => new(document?.Lines + LineOf((Sold)projected.Body));
}
