using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Lives;

[EventType("life.adjusted")]
public sealed record Adjusted;

[EventType("life.rang")]
public sealed record Rang;

public sealed record Alarm(int Rings)
{
    public static Alarm Create(Adjusted e) => new(0);

    public Alarm Apply(Adjusted e) => this;

    public Alarm Apply(Rang e) => new(Rings + 1);
}

public sealed record Arm(string Alarm, int Day, int Times);

public sealed record Disarm(string Alarm);

public sealed record Ring(string Alarm, int Day, int Times);

/// <summary>No handler looks at the state, so a timer that fires twice, or after it was cancelled, shows in the count.</summary>
public static class AlarmHandlers
{
    public const int Period = 90;

    public static Decision Handle(Arm c, Alarm? alarm) => Set(Decision.Emit(new Adjusted()), new Ring(c.Alarm, c.Day, c.Times));

    public static Decision Handle(Disarm c, Alarm? alarm) => Decision.Emit(new Adjusted()).Cancel("ring");

    public static Decision Handle(Ring c, Alarm alarm) =>
        Set(Decision.Emit(new Rang()), c with { Day = c.Day + Period, Times = c.Times - 1 });

    private static Decision Set(Decision decision, Ring ring) =>
        ring.Times > 0 ? decision.Schedule(ring, Calendar.StartOf(ring.Day), "ring") : decision;
}

/// <summary>Timers that are set, replaced and cancelled, and recur up to a year later.</summary>
internal sealed class Alarms : Feature
{
    private static readonly string[] s_names = [$"{Accounts.Group}:rent", "tax", "audit", "stocktaking"];
    private static readonly int[] s_delays = [1, 5, 30, 300];

    private ImmutableDictionary<string, Setting> _alarms = s_names.ToImmutableDictionary(name => name, _ => default(Setting));

    public override void AddHandlers(DaybookBuilder book, int release) => book.AddHandlers(typeof(AlarmHandlers));

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var name = s_names[random.Next(s_names.Length)];
        var setting = new Setting(_alarms[name].RingsBy(now.Today), now.Today + s_delays[random.Next(s_delays.Length)], random.Next(5));
        _alarms = _alarms.SetItem(name, setting);
        return (setting.Times > 0 ? new Arm(name, setting.Day, setting.Times) : new Disarm(name), "accepted");
    }

    public override async Task CompareAsync(Inspection inspection)
    {
        foreach (var name in s_names)
        {
            var rings = (await inspection.StateAsync<Alarm>(name))?.Rings ?? 0;
            inspection.Expect("alarm", name, _alarms[name].RingsBy(inspection.Now.Today), rings);
        }
    }

    private readonly record struct Setting(int EarlierRings, int Day, int Times)
    {
        public int RingsBy(int today) => EarlierRings + (today < Day ? 0 : Math.Min(Times, 1 + ((today - Day) / AlarmHandlers.Period)));
    }
}
