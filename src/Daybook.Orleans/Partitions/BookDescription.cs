namespace Daybook.Orleans.Partitions;

/// <summary>What a client needs to know of a book.</summary>
/// <param name="Book">Its id.</param>
/// <param name="Partitions">The number of its partitions.</param>
/// <param name="Placement">Its placement rule; null if it has no groups.</param>
/// <param name="Level">Its level; null from a silo of 0.6.0.</param>
[GenerateSerializer]
[Immutable]
[Alias("daybook.book")]
internal readonly record struct BookDescription(
    [property: Id(0)] Guid Book, [property: Id(1)] int Partitions, [property: Id(2)] string? Placement,
    [property: Id(3)] Version? Level = null);
