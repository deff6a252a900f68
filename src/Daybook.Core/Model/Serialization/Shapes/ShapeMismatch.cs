using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>A type that does not match what the book has recorded.</summary>
internal sealed record ShapeMismatch(TypeShape Type, IReadOnlyList<ShapeChange> Changes)
{
    /// <summary>The id that accepts it; null for that of the type.</summary>
    public string? Id { get; init; }

    /// <summary>The shapes that an event or result was compared with, if it keeps the book from opening.</summary>
    public ShapeHistory? History { get; init; }

    /// <summary>Whether it differs only from releases that were rolled back.</summary>
    public bool FollowsRollback => History is not null && Changes.All(change => History.WasRolledBack(change.Origin));

    /// <summary>Whether it reads the first shape, so that it may be based on an earlier release than the last.</summary>
    public bool ReadsFirst => History is not null && Changes.All(change => History.IsLater(change.Origin));

    /// <summary>Whether the release that opened the book last has all the same differences.</summary>
    public bool IsInherited => History is not null && Changes.All(History.IsInherited);

    public string Message => Type.Explain(ShapeChange.Join(Changes) + Cause, Id);

    private string Cause => FollowsRollback ? " It is compared with a release that was rolled back, whose values may be in the book."
        : ReadsFirst ? " It is compared with every release that has opened the book, even with one that was rolled back."
        : "";

    /// <summary>Whether the type may misread a stored value.</summary>
    public bool Affects(JsonElement value) => Changes.Any(change => change.Affects(History!.Shapes[change.Origin], value));
}
