namespace Daybook.Cli.Tests.Importing;

/// <summary>An application whose events can expire, with tags and timers.</summary>
internal static class Plant
{
    internal sealed record Measure(string Sensor, int Value);

    internal sealed record Compare(string Left, string Right);

    internal sealed record Plan(string Sensor, int Days);

    [EventType("plant.measured")]
    internal sealed record Measured(int Value);

    [EventType("plant.compared")]
    internal sealed record Compared([Tag("sensor")] string Left, [Tag("sensor")] string Right);

    internal sealed record Sensor(int Sum)
    {
        public static Sensor Create(Measured e) => new(e.Value);

        public Sensor Apply(Measured e) => new(Sum + e.Value);

        public Sensor Apply(Compared _) => new(Sum + 100);
    }

    internal static class PlantHandlers
    {
        public static Decision Handle(Measure c, Sensor? sensor) => Decision.Emit(new Measured(c.Value));

        public static Decision Handle(Compare c, Sensor left, Sensor right) => Decision.Emit(new Compared(c.Left, c.Right));

        public static Decision Handle(Plan c, Sensor sensor, CommandContext context) =>
            Decision.On(c.Sensor).Schedule(new Measure(c.Sensor, 1000), context.Time.AddDays(c.Days), "plan");
    }

    /// <summary>It can be set forwards, and shortens the pause between two looks for expired events.</summary>
    internal sealed class Clock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == TimeSpan.FromMinutes(1) ? TimeSpan.FromMilliseconds(20) : dueTime, period);
    }
}
