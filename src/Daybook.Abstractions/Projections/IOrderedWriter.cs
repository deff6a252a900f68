namespace Daybook.Projections;

/// <summary>A writer that can store one position for all partitions, even if its projection is not atomic.</summary>
internal interface IOrderedWriter : IProjectionWriter
{
    /// <summary>The position of an ordered build before its first batch, and the prefix of all later ones.</summary>
    const string Start = "o";

    /// <summary>The prefix of the position of a build that has left the order.</summary>
    const string Left = "ox";

    /// <summary>Whether all processes of the book write to the same read model.</summary>
    bool IsShared { get; }

    static bool IsOrdered(string? position) => position?.StartsWith(Start, StringComparison.Ordinal) == true;

    /// <summary>The view that a stored position shows; null before the first batch of an ordered or atomic build.</summary>
    static ProjectionOrder? ViewOf(string? position) => position switch
    {
        null => ProjectionOrder.ByPartition,
        "" or Start => null,
        ['o', 'r' or 'x', ..] => ProjectionOrder.ByRecord,
        _ => ProjectionOrder.ByCommand,
    };

    /// <summary>Reads the position of the version's current build, which may be another than this one. It changes nothing.</summary>
    /// <returns>Empty for a build by partition; null unless the build has claimed a partition other than the first.</returns>
    ValueTask<string?> ReadCurrentPositionAsync(CancellationToken cancellationToken);

    /// <summary>Finds out whether the build follows the book's order. The first call on a new build decides that for all processes:
    /// it stores <see cref="Start"/>, or claims the partition.</summary>
    ValueTask<bool> ChooseOrderAsync(PartitionId partition, Epoch epoch, bool wantsOrder, CancellationToken cancellationToken);
}
