using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Lives;

[EventType("life.hit")]
public sealed record TargetHit(int Rings);

[EventType("life.scored")]
public sealed record Scored(int Rings, int Points);

public sealed record Score(int Rings, int Points)
{
    public static Score Create(Scored e) => new(e.Rings, e.Points);

    public Score Apply(Scored e) => new(Rings + e.Rings, Points + e.Points);
}

public sealed record Shoot(string Score, int Rings);

public static class ScoreHandlers
{
    public static Decision Handle(Shoot c, Score? score) => Decision.Emit(new TargetHit(c.Rings));
}

/// <summary>A fold that changes while the state keeps its shape: release 3 doubles the points of all hits, past ones included.</summary>
internal sealed class Scores : Feature
{
    private static readonly string[] s_names = ["red", "blue", "gold"];

    private ImmutableDictionary<string, int> _rings = s_names.ToImmutableDictionary(name => name, _ => 0);

    public override void AddHandlers(DaybookBuilder book, int release) => _ = release < 3
        ? book.AddHandlers(typeof(ScoreHandlers)).AddUpcast<TargetHit, Scored>(static hit => new(hit.Rings, hit.Rings))
        : book.AddHandlers(typeof(ScoreHandlers)).AddUpcast<TargetHit, Scored>(static hit => new(hit.Rings, 2 * hit.Rings));

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var shoot = new Shoot(s_names[random.Next(s_names.Length)], random.Next(1, 11));
        _rings = _rings.SetItem(shoot.Score, _rings[shoot.Score] + shoot.Rings);
        return (shoot, "accepted");
    }

    /// <summary>Hits that were truncated keep the points that they had then.</summary>
    public override async Task CompareAsync(Inspection inspection)
    {
        foreach (var name in s_names)
        {
            var (rings, found) = (_rings[name], await inspection.StateAsync<Score>(name) ?? new Score(0, 0));
            var points = inspection.Now.Release < 3 ? rings : 2 * rings;
            var expected = new Score(rings, inspection.HasLostEvents ? Math.Clamp(found.Points, rings, points) : points);
            inspection.Expect("score", name, expected, found);
        }
    }
}
