namespace Daybook.Core.Tests.Projections.States;

/// <summary>The aggregates whose states the tests query.</summary>
public static class Theater
{
    [EventType("theater.offered.v0")]
    public sealed record OfferedInCents(int Cents);

    [EventType("theater.offered.v1")]
    public sealed record Offered(decimal Price);

    [EventType("theater.held.v1")]
    public sealed record Held(string By);

    [EventType("theater.withdrawn.v1")]
    public sealed record Withdrawn;

    [EventType("theater.cast.v1")]
    public sealed record Cast([Tag] string Play, [Tag] string Actor, string Role);

    [EventType("theater.noted.v1")]
    public sealed record Noted(string Text);

    [Aggregate("stall-seat")]
    public sealed record Seat(decimal Price, string? Holder = null, int Holds = 0)
    {
        public string Id { get; init; } = "";

        public long Version { get; init; }

        public string Stream { get; init; } = "";

        public bool IsFree => Holder is null;

        public static Seat Create(Offered e, EventContext context) => new(e.Price) { Stream = context.Stream.Value };

        public static bool ShouldDelete(Withdrawn e) => e is not null;

        public Seat Apply(Held e) => this with { Holder = e.By, Holds = Holds + 1 };
    }

    public sealed record Play(int Roles)
    {
        public static Play Create(Cast e) => new(1);

        public Play Apply(Cast e) => new(Roles + 1);
    }

    public sealed record Actor(string Roles)
    {
        public string Id { get; init; } = "";

        public static Actor Create(Cast e) => new(e.Role);

        public Actor Apply(Cast e) => this with { Roles = $"{Roles}, {e.Role}" };
    }

    public sealed class Notebook
    {
        public List<string> Notes { get; set; } = [];

        public void Apply(Noted e) => Notes.Add(e.Text);
    }

    public sealed record Offer(string Seat, decimal Price);

    public sealed record OfferInCents(string Seat, int Cents);

    public sealed record Hold(string Seat, string By);

    public sealed record Withdraw(string Seat);

    public sealed record Engage(string Play, string Actor, string Role);

    public sealed record Note(string Notebook, string Text);

    public static class Handlers
    {
        public static Decision Handle(Offer c, Seat? seat) => Decision.Emit(new Offered(c.Price));

        public static Decision Handle(OfferInCents c, Seat? seat) => Decision.Emit(new OfferedInCents(c.Cents));

        public static Decision Handle(Hold c, Seat seat, CommandContext context) =>
            Decision.Emit(new Held(c.By)).Schedule(new Withdraw(c.Seat), context.Time.AddYears(1), "end");

        public static Decision Handle(Withdraw c, Seat seat) => Decision.Emit(new Withdrawn());

        public static Decision Handle(Engage c, Play? play, Actor? actor) => Decision.Emit(new Cast(c.Play, c.Actor, c.Role));

        public static Decision Handle(Note c, Notebook? notebook) => Decision.Emit(new Noted(c.Text));
    }

    public static DaybookBuilder Builder(decimal centsPerUnit = 100) => Add(new DaybookBuilder().UseMemory(), centsPerUnit);

    public static DaybookBuilder Add(DaybookBuilder builder, decimal centsPerUnit = 100) => builder
        .AddHandlers(typeof(Handlers)).AddTimers().Configure(options => options.Partitions = 4)
        .AddUpcast<OfferedInCents, Offered>(old => new(old.Cents / centsPerUnit));

    /// <summary>Sends commands, and requires that each reply has waited for the read models.</summary>
    public static async Task SendAllAsync(IDaybook book, params object[] commands)
    {
        foreach (var command in commands)
            await (Task)SendOneAsync(book, (dynamic)command);
    }

    private static async Task SendOneAsync<T>(IDaybook book, T command)
        where T : notnull =>
        Assert.Empty(Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid()))).Behind ?? []);
}
