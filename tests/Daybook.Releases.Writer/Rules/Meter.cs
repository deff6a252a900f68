using System.Text.Json.Serialization;
using Daybook.Projections;

namespace Daybook.Releases.Rules;

[EventType("metered.v1")]
public sealed record Metered(int Amount);

public sealed record Measure(string Meter, int Amount);

/// <summary>Only the edition sets its <see cref="Id"/> and <see cref="Version"/>, and keeps <see cref="Last"/>.</summary>
#if !BEFORE_0_6_0
[DaybookEdition(1)]
#endif
public sealed record Meter(int Sum)
{
    public string? Id { get; init; }

    public long Version { get; init; }

    [JsonIgnore]
    public int Last { get; init; }

    public static Meter Create(Metered e) => new(e.Amount);

    public Meter Apply(Metered e) => this with { Sum = Sum + e.Amount, Last = e.Amount < 0 ? e.Amount : 0 };
}

public static class MeterHandlers
{
    public static Decision Handle(Measure command, Meter? meter) => Decision.Emit(new Metered(command.Amount));
}

public sealed record Usage(int Sum, int Events);

#if !BEFORE_0_6_0
[DaybookEdition(1)]
#endif
[Projection(Name)]
public class Usages : IDocumentProjection<Usage>
{
    public const string Name = "usages";

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Metered ? [projected.Recorded.Stream.Value] : [];

    public Usage? Apply(string key, Usage? document, ProjectedEvent projected) =>
        new((document?.Sum ?? 0) + ((Metered)projected.Body).Amount, (document?.Events ?? 0) + 1);
}
