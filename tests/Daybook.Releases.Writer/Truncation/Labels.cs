using System.Collections.Immutable;

namespace Daybook.Releases.Truncation;

[EventType("labelled.v1")]
public sealed record Labelled(string Label);

public sealed record Tally(int Count, decimal Sum, DayOfWeek Day, DateTimeOffset At)
{
    public static Tally Create(Labelled e) => new(1, 1.10m, DayOfWeek.Friday, DateTimeOffset.UnixEpoch);

    public Tally Apply(Labelled e) => this with { Count = Count + 1 };
}

public sealed record Roll(IReadOnlyList<string> Labels)
{
    public int Count => Labels.Count;

    public static Roll Create(Labelled e) => new([e.Label]);

    public Roll Apply(Labelled e) => new([.. Labels, e.Label]);
}

/// <summary>The order of its members differs from process to process.</summary>
public sealed record Team(ImmutableHashSet<string> Members)
{
    public static Team Create(Labelled e) => new([e.Label]);

    public Team Apply(Labelled e) => new(Members.Add(e.Label));
}

public sealed record Stock(ImmutableDictionary<string, int> Labels)
{
    public IEnumerable<string> Names => Labels.Keys;

    public static Stock Create(Labelled e) => new(ImmutableDictionary<string, int>.Empty.Add(e.Label, 1));

    public Stock Apply(Labelled e) => new(Labels.Add(e.Label, 1));
}

public sealed record LabelTally(string Tally, string Label);

public sealed record LabelRoll(string Roll, string Label);

public sealed record LabelTeam(string Team, string Label);

public sealed record LabelStock(string Stock, string Label);

public static class LabelHandlers
{
    public static Decision Handle(LabelTally command, Tally? tally) => Decision.Emit(new Labelled(command.Label));

    public static Decision Handle(LabelRoll command, Roll? roll) => Decision.Emit(new Labelled(command.Label));

    public static Decision Handle(LabelTeam command, Team? team) => Decision.Emit(new Labelled(command.Label));

    public static Decision Handle(LabelStock command, Stock? stock) => Decision.Emit(new Labelled(command.Label));
}
