namespace Daybook.Projections;

/// <summary>What the stored position of a build says about its order. A build by partition has no position.</summary>
internal static class StoredOrder
{
    /// <summary>The position of an ordered build before its first batch, and the prefix of all later ones. Releases up to 0.6.0 stored
    /// the positions of projections with <c>Atomic</c> without it.</summary>
    public const string Start = "o";

    /// <summary>The prefix of the position of a build that has left the order.</summary>
    public const string Left = "ox";

    /// <summary>The position that the same build had before its first batch.</summary>
    public static string StartOf(string position) => position.StartsWith(Start, StringComparison.Ordinal) ? Start : "";

    /// <summary>The view that a stored position shows; null before the first batch of an ordered build.</summary>
    public static ProjectionOrder? ViewOf(string? position) => position switch
    {
        null => ProjectionOrder.ByPartition,
        "" or Start => null,
        ['o', 'r' or 'x', ..] => ProjectionOrder.ByRecord,
        _ => ProjectionOrder.ByCommand,
    };
}
