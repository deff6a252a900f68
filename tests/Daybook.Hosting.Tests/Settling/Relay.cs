using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Hosting.Tests.Settling;

/// <summary>Hands the baton from one runner to the next, who is usually in another partition.</summary>
public sealed record Pass(int From, int To, int Left);

public sealed record Rest(int Runner, int Minutes, bool Fails = false);

public sealed record Wake(int Runner, bool Fails);

[EventType("relay.gave")]
public sealed record Gave;

[EventType("relay.took")]
public sealed record Took(int Left);

public sealed record Runner
{
    public static Runner Create(Gave e) => new();

    public static Runner Create(Took e) => new();

    public Runner Apply(Gave e) => this;

    public Runner Apply(Took e) => this;
}

public static class RelayHandlers
{
    public static Decision Handle(Pass c, Runner? from, Runner? to) =>
        Decision.On(c.From).Emit(new Gave()).On(c.To).Emit(new Took(c.Left));

    public static Decision Handle(Rest c, Runner? runner, CommandContext context) =>
        Decision.Emit(new Gave()).Schedule(new Wake(c.Runner, c.Fails), context.Time.AddMinutes(c.Minutes), "wake");

    public static Decision Handle(Wake c, Runner runner) =>
        c.Fails ? throw new InvalidOperationException("fast asleep") : Decision.Emit(new Took(2));
}

public sealed record Legs(int Count);

[Projection("legs")]
public sealed class CountLegs : IDocumentProjection<Legs>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Took ? ["all"] : [];

    public Legs Apply(string key, Legs? document, ProjectedEvent projected) =>
        projected.Body is Took { Left: -1 } ? throw new InvalidOperationException("false start") : new((document?.Count ?? 0) + 1);
}

public sealed record Batons(int Count);

[Projection("batons", Order = ProjectionOrder.ByCommand)]
public sealed class CountBatons : IDocumentProjection<Batons>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Gave ? ["all"] : [];

    public Batons Apply(string key, Batons? document, ProjectedEvent projected) => new((document?.Count ?? 0) + 1);
}

/// <summary>What the reaction throws; null while it works.</summary>
public sealed class Track
{
    public Exception? Trouble { get; set; }
}

[Reaction("running")]
public sealed class Running(Track track) : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Took { Left: > 0 };

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        await Task.Delay(3, cancellationToken); // a wait that returns early then finds legs missing
        if (track.Trouble is { } trouble)
            throw trouble;
        var runner = int.Parse(context.Recorded.Stream.Key, System.Globalization.CultureInfo.InvariantCulture);
        await context.SendAsync(new Pass(runner, runner + 1, ((Took)context.Event).Left - 1), cancellationToken: cancellationToken);
    }
}
