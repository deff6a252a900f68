namespace Daybook.Core.Model;

/// <summary>The shapes of the application's types in one model.</summary>
/// <param name="Types">The types that the book may store or send.</param>
/// <param name="Known">What the book has recorded, once it is open.</param>
internal sealed record ModelShapes(IReadOnlyList<TypeShape> Types, KnownShapes Known)
{
    /// <summary>How the model makes stored names, with any serializer.</summary>
    public IReadOnlyList<KeyShape> Keys { get; init; } = [];

    /// <summary>The aggregates that each of the application's commands names, with any serializer.</summary>
    public IReadOnlyList<NamedAggregates> Commands { get; init; } = [];

    /// <summary>Those of the model's codec.</summary>
    public ReadGuards Guards { get; init; } = new();

    /// <summary>What the release must not do after a rollback; set by its admission.</summary>
    public NameHolds Holds { get; set; } = new();

    /// <summary>Whether the book stores commands for timers.</summary>
    public bool HasTimers { get; init; }

    /// <summary>Whether the book is opened only to check a release. It then opens despite changes, and records no shapes.</summary>
    public bool IsTrial { get; init; }
}
