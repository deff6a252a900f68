namespace Daybook.Core.Consumers;

/// <summary>How the kinds of consumers differ. In all else they keep one contract, which the tests check for each of <see cref="All"/>.
/// </summary>
internal sealed record ConsumerKind(string Name, ConsumerTraits Traits)
{
    private const ConsumerTraits Hosted =
        ConsumerTraits.IsRegistered | ConsumerTraits.HoldsExpiry | ConsumerTraits.StopsAtPoison | ConsumerTraits.CanBePaused;

    public static readonly ConsumerKind
        Projection = new("projection", Hosted | ConsumerTraits.HoldsDeletion),
        Reaction = new("reaction", Hosted | ConsumerTraits.HoldsSuspension),
        Outlet = new("outlet", Hosted | ConsumerTraits.HoldsSuspension),
        Timers = new("timers", ConsumerTraits.IsRegistered),
        Subscription = new("named subscription", ConsumerTraits.IsRegistered | ConsumerTraits.HoldsExpiry | ConsumerTraits.HoldsSuspension),
        Reader = new("reader or HTTP stream", ConsumerTraits.None);

    public static IReadOnlyList<ConsumerKind> All => [Projection, Reaction, Outlet, Timers, Subscription, Reader];

    public bool Has(ConsumerTraits trait) => (Traits & trait) == trait;
}

/// <summary>The columns of the table in docs/reference/consumers.md, which explains them.</summary>
[Flags]
internal enum ConsumerTraits
{
    None = 0,
    IsRegistered = 1,
    StopsAtPoison = 2,
    HoldsExpiry = 4,
    HoldsSuspension = 8,
    HoldsDeletion = 16,
    CanBePaused = 32,
}
