namespace Daybook.Orleans.Partitions;

/// <summary>Places a partition on a silo of 0.3.0, and carries no traffic. Its key is the partition's number.</summary>
[Alias("daybook.partition")]
internal interface IPartitionGrain : IGrainWithIntegerKey
{
    /// <summary>Makes sure that a silo has the partition.</summary>
    [Alias("activate")]
    [ResponseTimeout("00:00:05")]
    Task ActivateAsync();

    /// <summary>Has another partition move to the silo that has this one.</summary>
    [Alias("bring")]
    [ResponseTimeout("00:00:05")]
    Task BringAsync(int partition);
}

/// <summary>What a client needs to know of a book.</summary>
/// <param name="Book">Its id.</param>
/// <param name="Partitions">The number of its partitions.</param>
/// <param name="Placement">Its placement rule; null if it has no groups.</param>
[GenerateSerializer]
[Immutable]
[Alias("daybook.book")]
internal readonly record struct BookDescription(
    [property: Id(0)] Guid Book, [property: Id(1)] int Partitions, [property: Id(2)] string? Placement);
