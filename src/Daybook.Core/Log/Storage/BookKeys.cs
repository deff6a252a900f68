namespace Daybook.Core.Log;

/// <summary>Every key that a book uses in its coordinator. The layout of each record is in docs/journal-format.md.</summary>
internal static class BookKeys
{
    public const string Id = "book/id";
    public const string Partitions = "book/partitions";
    public const string Naming = "book/naming";

    /// <summary>The positions of the book that this one was re-partitioned from. Its parts are one level below.</summary>
    public const string Former = "book/former";

    /// <summary>The plugins that all processes serve.</summary>
    public const string Plugins = "plugins";

    /// <summary>The prefix under which the book keeps its ledgers in an under-store.</summary>
    public const string UnderStore = "under-store";

    /// <summary>The silos to which an operator has moved partitions.</summary>
    public const string Placements = "places";

    public const string KeysCheck = "checks/subject-keys";
    public const string UniqueCheck = "checks/unique-values";

    // Prefixes. The records are one level below them.
    public const string Journals = "journals";
    public const string ChainPages = "chains";
    public const string Shapes = "shapes";
    public const string Subscriptions = "subscriptions";
    public const string Offloaded = "offloaded";

    // Leases.
    public const string SuccessionLease = "succession";
    public const string PromotionLease = "promotion";

    public static string PartitionLease(PartitionId partition) => $"partitions/{partition}";

    public static string Manifest(PartitionId partition) => $"{Journals}/{partition}";
}
