using System.Globalization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Every key that a book uses in its coordinator. The layout of each record is in docs/internals/journal-format.md.</summary>
internal static class BookKeys
{
    public const string Id = "book/id";
    public const string Partitions = "book/partitions";

    /// <summary>The key naming and the level.</summary>
    public const string Naming = "book/naming";

    /// <summary>The positions of the book that this one was re-partitioned from. Its parts are one level below.</summary>
    public const string Former = "book/former";

    /// <summary>The plugins that all processes serve.</summary>
    public const string Plugins = "plugins";

    /// <summary>The prefix under which the book keeps its ledgers in an under-store.</summary>
    public const string UnderStore = "under-store";

    /// <summary>The silos to which an operator has moved partitions.</summary>
    public const string Placements = "places";

    /// <summary>Which silo should have which partition.</summary>
    public const string Assignment = "assignment";

    /// <summary>The partition that leads each projection's ordered builds.</summary>
    public const string Leads = "leads";

    /// <summary>The nodes that ask others to serve in their place.</summary>
    public const string Handovers = "handovers";

    /// <summary>Exists while reactions, outlets and timers are off.</summary>
    public const string SideEffectsOff = "side-effects-off";

    /// <summary>Where the book last ran its side effects. No copy carries it.</summary>
    public const string Location = "location";

    /// <summary>The projections, reactions and outlets that an operator has paused.</summary>
    public const string Pauses = "pauses";

    /// <summary>Exists while a copy is being made a separate book, and has the id for it.</summary>
    public const string Separating = "separating";

    /// <summary>The token of the last removal that was completed.</summary>
    public const string LastRemoval = "last-removal";

    /// <summary>The quorums and rack policy of the ledgers. Every copy carries it.</summary>
    public const string Replication = $"{Features}/replication";

    /// <summary>Says that an application has acknowledged today's rules for the book. Exports carry it too.</summary>
    public const string Rules = $"{Features}/rules";

    /// <summary>See <see cref="PendingMigration"/>. Every copy carries it.</summary>
    public const string Migration = $"{Features}/migration";

    public const string KeysCheck = "checks/subject-keys";
    public const string UniqueCheck = "checks/unique-values";
    public const string MarksCheck = "checks/marks";
    public const string ClaimsCheck = "checks/id-claims";

    // Prefixes. The records are one level below them.
    public const string Journals = "journals";
    public const string ChainPages = "chains";
    public const string Ceilings = "ceilings";
    public const string Shapes = "shapes";
    public const string Subscriptions = "subscriptions";
    public const string SubscriptionProgress = "subscription-progress";
    public const string Reactions = "reactions";
    public const string Tenants = "tenants";
    public const string Attempts = "attempts";
    public const string DeadLetters = "dead-letters";
    public const string Offloaded = "offloaded";
    public const string Incomplete = "incomplete";
    public const string Damaged = "damaged";
    public const string Removals = "removals";
    public const string RemovalProgress = "removal-progress";
    public const string Tombstones = "tombstones";
    public const string Features = "features";
    public const string FeatureCaches = "feature-caches";
    public const string FormerRoots = "former-roots";
    public const string RetentionChecks = "checks/retention";
    public const string TimerChecks = "checks/timers";
    public const string ExposureChecks = "checks/exposed";

    /// <summary>The certificate with which replicas authenticate each other. No copy may carry it, and no listing may show it.</summary>
    public const string ReplicaSecret = "replicas/secret";

    /// <summary>The prefix of requests and responses in transit between replicas. No copy carries them.</summary>
    public const string ReplicaMail = "replicas/mail";

    // Leases.
    public const string SuccessionLease = "succession";
    public const string PromotionLease = "promotion";

    /// <summary>The lease and the record with which a process warms up. Neither belongs to the book.</summary>
    public const string Rehearsal = "rehearsal";

    /// <summary>
    /// What each kind of copy does with each record. A rebuilt record is written from the copy's own ledgers and id. A record that is not
    /// listed stays behind: <see cref="UnderStore"/>, <see cref="FormerRoots"/>, <see cref="Offloaded"/>, <see cref="Placements"/>,
    /// <see cref="Assignment"/>, <see cref="Handovers"/>, <see cref="Attempts"/>, <see cref="FeatureCaches"/>, <see cref="Damaged"/>,
    /// <see cref="Ceilings"/>, and the checks, which must run again on a copy.
    /// </summary>
    private static readonly (string Key, bool IsPrefix, CopyKind CarriedBy)[] s_copied =
    [
        // First: a copy must not record a step of a deletion as done while it has data from before that step.
        (Tenants, true, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition),
        (Subscriptions, true, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition),
        (SubscriptionProgress, true, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition),
        (Reactions, true, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition),

        // After the progress of reactions: a letter is written before the progress passes its event.
        (DeadLetters, true, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition),
        (Pauses, false, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition),

        // A backup reads it again after the cut, for its level. Re-partitioning rebuilds it.
        (Naming, false, CopyKind.Backup | CopyKind.Promotion | CopyKind.Export),
        (Shapes, true, CopyKind.AfterCut | CopyKind.Promotion | CopyKind.Repartition | CopyKind.Export),
        (SideEffectsOff, false, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition | CopyKind.Export),
        (Removals, true, CopyKind.Backup | CopyKind.Promotion | CopyKind.Repartition), // without their progress: a copy starts over
        (Tombstones, true, CopyKind.Backup | CopyKind.Promotion | CopyKind.Repartition), // after the orders, which write them
        // After the orders of removals: a copy must not lack an order while it has the data from before it.
        (Features, true, CopyKind.BeforeCut | CopyKind.Promotion | CopyKind.Repartition),
        (Rules, false, CopyKind.Export),
        (Plugins, false, CopyKind.Promotion | CopyKind.Repartition),
        (Incomplete, true, CopyKind.Promotion), // every other copy builds its read models again
        (Leads, false, CopyKind.Promotion), // every other copy raises its epochs above those of all leads
        (Journals, true, CopyKind.Rebuilt),
        (ChainPages, true, CopyKind.Rebuilt),
        (Former, true, CopyKind.Promotion), // a backup has the parts as one record, and re-partitioning makes new ones
        (Former, false, CopyKind.Promotion),
        (Partitions, false, CopyKind.Rebuilt),
    ];

    /// <summary>The prefixes of the records that a book's replicas share. A separated copy has other replicas.</summary>
    public static IReadOnlyList<string> OfReplicas { get; } = ["replicas", ReplicaMail];

    public static string PartitionLease(PartitionId partition) => $"partitions/{partition}";

    /// <summary>Held by the process that runs a version of a projection which the owners lack.</summary>
    public static string StandInLease(string projection, int version) =>
        string.Create(CultureInfo.InvariantCulture, $"stand-ins/{projection}.{version}");

    public static string Manifest(PartitionId partition) => $"{Journals}/{partition}";

    public static string Ceiling(int number) => string.Create(CultureInfo.InvariantCulture, $"{Ceilings}/{number}");

    public static PartitionId PartitionOf(string manifest) =>
        new(int.Parse(manifest.AsSpan(Journals.Length + 1), CultureInfo.InvariantCulture));

    public static LedgerId LedgerOf(string offloaded) =>
        new(long.Parse(offloaded.AsSpan(Offloaded.Length + 1), CultureInfo.InvariantCulture));

    public static string IncompleteOf(PartitionId partition) => $"{Incomplete}/{partition}";

    public static string OffloadedLedger(LedgerId ledger) => $"{Offloaded}/{ledger}";

    public static bool IsCarried(string key, CopyKind kind) =>
        s_copied.Any(row => (row.CarriedBy & kind) != 0 && (row.IsPrefix ? CoordinationKey.IsChild(row.Key, key) : row.Key == key));

    /// <summary>Reads the records that a kind of copy carries.</summary>
    public static async ValueTask<List<CoordinationRecord>> ReadCarriedAsync(
        ICoordinator coordinator, CopyKind kind, CancellationToken cancellationToken) =>
        (await ReadAsync(coordinator, carriedBy => (carriedBy & kind) != 0, cancellationToken).ConfigureAwait(false))
            .ConvertAll(NamingRecord.ForCopy);

    /// <summary>Reads all records that a promotion or re-partitioning can have written to its target, except the id.</summary>
    public static ValueTask<List<CoordinationRecord>> ReadCopiedAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        ReadAsync(coordinator, _ => true, cancellationToken);

    private static async ValueTask<List<CoordinationRecord>> ReadAsync(
        ICoordinator coordinator, Func<CopyKind, bool> includes, CancellationToken cancellationToken)
    {
        var records = new List<CoordinationRecord>();
        foreach (var (name, isPrefix, _) in s_copied.Where(row => includes(row.CarriedBy)))
        {
            foreach (var key in isPrefix ? await coordinator.ListAsync(name, cancellationToken).ConfigureAwait(false) : [name])
            {
                if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                    records.Add(record);
            }
        }
        return records;
    }
}

/// <summary>The ways to copy a book.</summary>
[Flags]
internal enum CopyKind
{
    /// <summary>No copy carries the record as it is.</summary>
    Rebuilt = 0,

    /// <summary>A backup reads the record before it cuts the journals, so that the record is not ahead of them.</summary>
    BeforeCut = 1,

    /// <summary>A backup reads the record after the cut, so that the record covers all events in it.</summary>
    AfterCut = 2,

    /// <summary>Backup, restore and clone.</summary>
    Backup = BeforeCut | AfterCut,
    Promotion = 4,
    Repartition = 8,

    /// <summary>An export to JSON lines, and its import.</summary>
    Export = 16,
}
