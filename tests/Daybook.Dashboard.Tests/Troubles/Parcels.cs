using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests.Troubles;

public sealed record Post(string Parcel, string Address, [property: PersonalData] string? Name);

[EventType("parcel.posted.v1")]
public sealed record Posted(string Address, [property: PersonalData] string? Name);

public sealed record Parcel(int Labels)
{
    public static Parcel Create(Posted e) => new(1);
}

public static class ParcelHandlers
{
    public static Decision Handle(Post c, Parcel? parcel) => Decision.Emit(new Posted(c.Address, c.Name));
}

/// <summary>Quotes each parcel in a transient error with a cause, until it gives up.</summary>
[Reaction("courier")]
public sealed class Courier : IReaction
{
    public RetryPolicy Retry { get; } = new() { MaxAttempts = 2, FirstDelay = TimeSpan.FromMilliseconds(2), Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Posted;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        var (address, name) = (Posted)context.Event;
        throw new TimeoutException($"No label for {address}.", new IOException($"The printer jammed at {name}."));
    }
}

/// <summary>Fails on orders of one piece while the superstition holds, and always on those of two.</summary>
[Reaction("ship")]
public sealed class Ship(Superstition superstition) : IReaction
{
    public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => context.Event switch
    {
        Ordered { Pieces: 1 } when superstition.IsHeld => throw new InvalidOperationException($"The carrier refuses {context.Id}."),
        Ordered { Pieces: 2 } => throw new FormatException("The <b>address</b> is missing."),
        _ => default,
    };
}

[Projection("ordered_levels", Order = ProjectionOrder.ByCommand)]
public sealed class OrderedLevels(Superstition superstition) : IDocumentProjection<OrderedLevel>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Ordered ? ["all"] : [];

    public OrderedLevel Apply(string key, OrderedLevel? document, ProjectedEvent projected) =>
        projected.Body is Ordered { Pieces: 7 } && superstition.IsHeld
            ? throw new InvalidOperationException("Seven is unlucky.", new FormatException("The shelf is gone."))
            : new OrderedLevel((document?.Orders ?? 0) + 1);
}

public sealed record OrderedLevel(int Orders);
