using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Releases.Ordering;

[EventType("shelved.v1")]
public sealed record Shelved(int Count);

/// <summary>A mutable state, whose snapshots have private members.</summary>
public sealed class Shelf
{
    private readonly List<int> _changes = [];

    public int Count { get; private set; }

    public void Apply(Shelved e)
    {
        Count += e.Count;
        _changes.Add(e.Count);
    }

    public string Describe() => $"{Count} after {string.Join(' ', _changes)}";
}

public sealed record Slot(string Aisle, int Number);

public sealed record Restock(Slot From, Slot To, int Count);

public static class ShelfHandlers
{
    /// <summary>The events alternate between the streams, so only their ranks keep the order.</summary>
    public static Decision Handle(Restock command, Shelf? from, Shelf? to) => Decision
        .On(command.To).Emit(new Shelved(command.Count))
        .On(command.From).Emit(new Shelved(-3 * command.Count))
        .On(command.To).Emit(new Shelved(2 * command.Count));
}

public sealed record Trail(string Counts);

/// <summary>Its only document shows the order in which it got the events.</summary>
[Projection("trails")]
public sealed class Trails : IDocumentProjection<Trail>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Shelved ? ["all"] : [];

    public Trail? Apply(string key, Trail? document, ProjectedEvent projected) =>
        projected.Body is Shelved e ? new($"{document?.Counts} {e.Count}") : document;
}

/// <summary>Appends a line to a file for each event.</summary>
/// <param name="file">Returns the path of the file.</param>
[Reaction("pickers", InOrder = true)]
public sealed class Pickers(Func<string> file) : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Shelved;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        new(File.AppendAllTextAsync(file(), $"{((Shelved)context.Event).Count}\n", CancellationToken.None));
}
