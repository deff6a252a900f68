using System.Collections.Immutable;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

[EventType("life.measured")]
public sealed record Measured(int Value);

[Aggregate("sensor")]
public sealed record FirstSensor(int Sum)
{
    public static FirstSensor Create(Measured e) => new(e.Value);

    public FirstSensor Apply(Measured e) => new(Sum + e.Value);
}

[Aggregate("sensor")]
public sealed record SecondSensor(int Sum, int? Last = null)
{
    public static SecondSensor Create(Measured e) => new(e.Value, e.Value);

    public SecondSensor Apply(Measured e) => new(Sum + e.Value, e.Value);
}

public sealed record Measure(string Sensor, int Value);

public static class FirstSensorHandlers
{
    public static Decision Handle(Measure c, FirstSensor? sensor) => Decision.Emit(new Measured(c.Value));
}

public static class SecondSensorHandlers
{
    public static Decision Handle(Measure c, SecondSensor? sensor) => Decision.Emit(new Measured(c.Value));
}

public sealed record Total(int Sum);

[Projection("totals", Version = 1, Types = ["life.measured"])]
public sealed class Totals : IDocumentProjection<Total>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Measured ? [projected.Recorded.Stream.Value] : [];

    public Total? Apply(string key, Total? document, ProjectedEvent projected) =>
        new((document?.Sum ?? 0) + ((Measured)projected.Body).Value);
}

/// <summary>Retention: events that expire, a read model that needs all of them, and a state that gains a member in release 2.</summary>
internal sealed class Sensors : Feature
{
    public static readonly TimeSpan Kept = TimeSpan.FromDays(6.5);

    private static readonly string[] s_names = ["door", "roof", "till"];

    private ImmutableDictionary<string, int> _sums = s_names.ToImmutableDictionary(name => name, _ => 0);

    public override void AddHandlers(DaybookBuilder book, int release) =>
        book.AddHandlers(release < 2 ? typeof(FirstSensorHandlers) : typeof(SecondSensorHandlers));

    public override void AddConsumers(DaybookBuilder book, int release, Outside outside) => book.AddProjection<Totals, Total>()
        .WithRetention(policies => _ = release < 2
            ? policies.Category<FirstSensor>(Retention.For(Kept))
            : policies.Category<SecondSensor>(Retention.For(Kept)));

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket) => (NextReading(random), "accepted");

    /// <summary>Chooses a reading and applies it to the model.</summary>
    public Measure NextReading(Random random)
    {
        var measure = new Measure(s_names[random.Next(s_names.Length)], random.Next(1, 100));
        _sums = _sums.SetItem(measure.Sensor, _sums[measure.Sensor] + measure.Value);
        return measure;
    }

    public override async Task CompareAsync(Inspection inspection)
    {
        foreach (var name in s_names)
        {
            var sum = inspection.Now.Release < 2
                ? (await inspection.StateAsync<FirstSensor>(name))?.Sum
                : (await inspection.StateAsync<SecondSensor>(name))?.Sum;
            inspection.Expect("sensor", name, _sums[name], sum ?? 0);
            inspection.ExpectDocument<Total>("totals", $"sensor/{name}", _sums[name], document => document?.Sum ?? 0);
        }
    }
}
