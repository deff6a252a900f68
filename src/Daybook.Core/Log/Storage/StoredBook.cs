using System.Runtime.CompilerServices;
using System.Text;
using Daybook.Coordination;
using Daybook.Core.Model;
using Daybook.Ledgers;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// A book as its two stores hold it. <see cref="AttachAsync"/> changes nothing, and works on a damaged book or on empty stores.
/// <see cref="OpenAsync"/> checks or creates the book for a process that will write to it, and sets the remaining properties.
/// </summary>
/// <param name="Ledgers">Where the ledgers are, offloaded ones included if it was opened with tiers.</param>
/// <param name="Coordinator">Where the records and leases are.</param>
internal sealed partial record StoredBook(ILedgerStore Ledgers, ICoordinator Coordinator) : IAsyncDisposable
{
    public Guid Id { get; init; }

    /// <summary>Ledgers without records that no manifest named at the opening; each partition's owner deletes its own.</summary>
    public IReadOnlyList<FoundLedger> Unnamed { get; init; } = [];

    /// <summary>The positions of the book that it was re-partitioned from; null for most.</summary>
    public FormerPositions? Former { get; init; }

    /// <summary>How it spells keys in the names of streams.</summary>
    public BookNaming Naming { get; init; } = BookNaming.Exact;

    /// <summary>Its level when it was opened. <see cref="CurrentLevel"/> follows it from there.</summary>
    public Version Level { get; init; } = BookLevels.V06;

    /// <summary>The level that it had before the <see cref="BookMigration"/>, if that was still to do when it was opened. Otherwise the
    /// same as <see cref="Level"/>.</summary>
    public Version FoundLevel { get; init; } = BookLevels.V06;

    /// <summary>Whether its <see cref="Level"/> is below 0.6.0, so that nothing may be written to its journals yet.</summary>
    public bool NeedsRaise => Level < BookLevels.V06;

    /// <summary>Whether its <see cref="BookMigration"/> was incomplete when it was opened. The level may have been raised.</summary>
    public bool IsMigrating => FoundLevel < BookLevels.V06;

    /// <summary>Whether no partition had ever had an owner when it was opened.</summary>
    public bool IsNew { get; init; }

    /// <summary>Whether its reactions, outlets and timers were off when it was opened.</summary>
    public bool HadSideEffectsOff { get; init; }

    /// <summary>Whether other processes can tell that this one has failed, and take its partitions early.</summary>
    public bool HasRevocableLeases { get; init; }

    /// <summary>Knows where the replicas of its ledgers are; null in a store that has one of each.</summary>
    public IReplicatedLedgers? Replicas { get; init; }

    /// <summary>Whether it can move to other stores as the same book.</summary>
    public bool CanBePromoted => Ledgers.ListsLocally || CanBeMirrored;

    /// <summary>What is disposed of with it.</summary>
    public OwnedParts Parts { get; init; } = new();

    /// <summary>The progress of its reactions and outlets.</summary>
    public ProgressRecords Progress => new(Coordinator);

    /// <inheritdoc cref="IStoppableStore.Stop"/>
    public DaybookException? Stop => (Coordinator as IStoppableStore)?.Stop;

    /// <inheritdoc cref="BookKeys.ReplicaMail"/>
    public static string ReplicaMail => BookKeys.ReplicaMail;

    /// <summary>Lets a test wrap the two stores that the tool opens from a command line.</summary>
    internal static AsyncLocal<Func<object, object>?> Decorator { get; } = new();

    private bool CanBeMirrored { get; init; }

    private (IReadOnlyList<ReactionProgress> Reactions, DateTimeOffset Time)? SinkProgress { get; init; }

    /// <summary>The manifest of a partition's journal, to be read again and again.</summary>
    public FollowedManifest Follow(PartitionId partition) => new(Coordinator, BookKeys.Manifest(partition));

    /// <inheritdoc cref="BookKeys.StandInLease"/>
    public static string StandInLease(string projection, int version) => BookKeys.StandInLease(projection, version);

    /// <summary>Opens both stores and writes nothing. If that fails, neither stays open.</summary>
    public static async ValueTask<StoredBook> AttachAsync(
        Func<CancellationToken, ValueTask<ILedgerStore>> ledgers, Func<CancellationToken, ValueTask<ICoordinator>> coordinator,
        CancellationToken cancellationToken, Action<ILedgerStore>? check = null)
    {
        var parts = new OwnedParts();
        try
        {
            var store = parts.Own(Decorated(await ledgers(cancellationToken).ConfigureAwait(false)));
            check?.Invoke(store);
            var records = parts.Own(Decorated(await coordinator(cancellationToken).ConfigureAwait(false)));
            var relocated = await RelocatedLedgers.OfBookAsync(store, records, cancellationToken).ConfigureAwait(false);
            return new StoredBook(relocated, records)
            {
                Replication = await FollowReplicationAsync(store, records, cancellationToken).ConfigureAwait(false),
                Replicas = store is IReplicatedLedgers ? (IReplicatedLedgers)relocated : null,
                CanBeMirrored = store is ISharedLedgerIds { CanBeMirrored: true },
                Parts = parts,
            };
        }
        catch
        {
            await parts.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        static T Decorated<T>(T opened)
            where T : class => Decorator.Value is { } decorate ? (T)decorate(opened) : opened;
    }

    /// <summary>The number of partitions of the book in a coordinator; null if there is no book.</summary>
    public static async ValueTask<int?> ReadPartitionsAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        (await PartitionsRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false))?.Count;

    /// <summary>The placement rule of the book in a coordinator; null if there is no book.</summary>
    public static async ValueTask<PlacementRule?> ReadPlacementAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        (await PartitionsRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false))?.Placement;

    /// <summary>The number of partitions and the placement rule of the book in a coordinator; null if there is no book.</summary>
    public static async ValueTask<(int Partitions, PlacementRule Placement)?> ReadLayoutAsync(
        ICoordinator coordinator, CancellationToken cancellationToken) =>
        await PartitionsRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false) is { } record
            ? (record.Count, record.Placement)
            : null;

    /// <summary>The error for stores that have no book.</summary>
    public static DaybookException Missing() =>
        new(ErrorCode.InvalidArgument, "There is no book here: no process has opened one yet. Check the folder or the address.");

    /// <summary>The same book, read through a store that wraps its own. Takes ownership of that store.</summary>
    public StoredBook Through(ILedgerStore tiers) => this with { Ledgers = Parts.Own(tiers) };

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no book.</exception>
    public async ValueTask<int> CountPartitionsAsync(CancellationToken cancellationToken) =>
        (await ReadMapAsync(cancellationToken).ConfigureAwait(false)).Count;

    /// <inheritdoc cref="CountPartitionsAsync"/>
    public async ValueTask<PartitionMap> ReadMapAsync(CancellationToken cancellationToken) =>
        (await PartitionsRecord.ReadAsync(Coordinator, cancellationToken).ConfigureAwait(false))?.ToMap() ?? throw Missing();

    /// <inheritdoc cref="StoredLevel.ReadAsync"/>
    public static async ValueTask<Version> ReadLevelAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        (await StoredLevel.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false)).Level;

    /// <inheritdoc cref="SideEffectRecord.IsOffAsync"/>
    public ValueTask<bool> AreSideEffectsOffAsync(CancellationToken cancellationToken) =>
        SideEffectRecord.IsOffAsync(Coordinator, cancellationToken);

    /// <inheritdoc cref="SideEffectRecord.TurnOnAsync"/>
    public ValueTask<bool> TurnOnSideEffectsAsync(CancellationToken cancellationToken) =>
        SideEffectRecord.TurnOnAsync(Coordinator, cancellationToken);

    /// <summary>The naming of a book that was only attached.</summary>
    public async ValueTask<BookNaming> ReadNamingAsync(CancellationToken cancellationToken) =>
        (await NamingRecord.FindAsync(Ledgers, Coordinator, cancellationToken).ConfigureAwait(false)).Naming;

    /// <summary>The names of the running processes that do not support a level; null if the coordinator cannot tell.</summary>
    public async ValueTask<IReadOnlyList<string>?> FindOlderProcessesAsync(Version level, CancellationToken cancellationToken) =>
        Coordinator is not IProcessList list ? null
            : [.. (await list.ListProcessesAsync(cancellationToken).ConfigureAwait(false))
                .Where(process => process.NewestLevel < level).Select(process => process.Name).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>A reader of a partition's journal, which knows no ledgers until it is given a manifest.</summary>
    public JournalReader NewReader(PartitionId partition) =>
        new(Ledgers, BookKeys.Manifest(partition), new JournalManifest(), new ChainPages(Coordinator, BookKeys.Manifest(partition)));

    /// <summary>Null for a partition that never had an owner.</summary>
    public async ValueTask<StoredJournal?> ReadJournalAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var key = BookKeys.Manifest(partition);
        return await Coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record
            ? new(partition, new JournalReader(Ledgers, key, JournalManifest.Parse(key, record.Value.Span), new(Coordinator, key)))
            : null;
    }

    /// <summary>The journals of the partitions that ever had an owner.</summary>
    public async IAsyncEnumerable<StoredJournal> ReadJournalsAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var partitions = await CountPartitionsAsync(cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < partitions; i++)
        {
            if (await ReadJournalAsync(new PartitionId(i), cancellationToken).ConfigureAwait(false) is { } journal)
                yield return journal;
        }
    }

    /// <summary>The ledgers of all journals with their links in the chain, and those beside the chain, which have none.</summary>
    public async ValueTask<IEnumerable<(PartitionId Partition, LedgerId Ledger, JournalLedger? Link)>> ListLedgersAsync(
        CancellationToken cancellationToken)
    {
        var found = new List<(PartitionId, LedgerId, JournalLedger?)>();
        foreach (var (key, manifest) in await LedgerAudit.ReadManifestsAsync(Coordinator, cancellationToken).ConfigureAwait(false))
        {
            found.AddRange(manifest.Ledgers.Select(link => (BookKeys.PartitionOf(key), link.Stored, (JournalLedger?)link)));
            found.AddRange(manifest.SideLedgers.Select(side => (BookKeys.PartitionOf(key), side.Ledger, (JournalLedger?)null)));
        }
        return found;
    }

    public ValueTask<ILease> AcquireLeaseAsync(PartitionId partition, CancellationToken cancellationToken) => HasRevocableLeases
        ? Coordinator.AcquireRevocableAsync(BookKeys.PartitionLease(partition), cancellationToken)
        : Coordinator.AcquireAsync(BookKeys.PartitionLease(partition), cancellationToken);

    /// <inheritdoc cref="ICoordinator.RevokeAsync" path="/summary"/>
    public ValueTask<bool> RevokeLeasesAsync(IEnumerable<PartitionId> partitions, CancellationToken cancellationToken) =>
        Coordinator.RevokeAsync([.. partitions.Select(BookKeys.PartitionLease)], cancellationToken);

    /// <summary>The process that holds a partition's lease; null if none does, or the coordinator cannot tell.</summary>
    public ValueTask<string?> HolderOfAsync(PartitionId partition, CancellationToken cancellationToken) =>
        Coordinator.HolderOfAsync(BookKeys.PartitionLease(partition), cancellationToken);

    /// <inheritdoc cref="IProcessList.Advertise"/>
    public void Advertise(string address) => (Coordinator as IProcessList)?.Advertise(address);

    /// <summary>Where a partition's owner listens; null if it has no address, or no longer holds the lease.</summary>
    public async ValueTask<string?> AddressOfAsync(PartitionId partition, string? owner, CancellationToken cancellationToken) =>
        owner is not null && Coordinator is IProcessList list
        && await list.FindHolderAsync(BookKeys.PartitionLease(partition), cancellationToken).ConfigureAwait(false) is { } holder
        && holder.Name == owner ? holder.Address : null;

    public async ValueTask<IEnumerable<string>> ListSubscriptionsAsync(CancellationToken cancellationToken) =>
        (await Coordinator.ListAsync(BookKeys.Subscriptions, cancellationToken).ConfigureAwait(false))
            .Select(key => key[(BookKeys.Subscriptions.Length + 1)..]);

    public ValueTask<CoordinationRecord?> ReadSubscriptionAsync(string name, CancellationToken cancellationToken) =>
        Coordinator.ReadAsync($"{BookKeys.Subscriptions}/{name}", cancellationToken);

    /// <inheritdoc cref="SettledWrite.PutAsync"/>
    public ValueTask<CoordinationRecord> WriteSubscriptionAsync(
        string name, ReadOnlyMemory<byte> value, long? version, CancellationToken cancellationToken) =>
        Coordinator.PutAsync($"{BookKeys.Subscriptions}/{name}", value, version, cancellationToken);

    /// <summary>The same book, whose copies also get the checkpoints of reactions that were just read from its sink.</summary>
    public StoredBook Adopting(IReadOnlyList<ReactionProgress> reactions, TimeProvider time) =>
        this with { SinkProgress = (reactions, time.GetUtcNow()) };

    /// <summary>Reads the records that a kind of copy carries.</summary>
    public async ValueTask<List<CoordinationRecord>> ReadCarriedAsync(CopyKind kind, CancellationToken cancellationToken)
    {
        var records = await BookKeys.ReadCarriedAsync(Coordinator, kind, cancellationToken).ConfigureAwait(false);
        return kind != CopyKind.AfterCut && SinkProgress is { } sink ? ProgressCopies.Adopt(records, sink.Reactions, sink.Time) : records;
    }

    /// <summary>The id of a book that was only attached; null if it has none, or has ended.</summary>
    public async ValueTask<Guid?> ReadIdAsync(CancellationToken cancellationToken) =>
        await Coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is { } record
            && Guid.TryParse(record.Value.Span, out var id) ? id : null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book was deleted.</exception>
    public async ValueTask ExpectNotDeletedAsync(CancellationToken cancellationToken)
    {
        if (await Coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is { } record)
            BookIdentity.ExpectNotDeleted(Encoding.ASCII.GetString(record.Value.Span));
    }

    /// <summary>Whether only releases have opened it that keep the progress of reactions in the sink alone.</summary>
    public async ValueTask<bool> PredatesProgressAsync(CancellationToken cancellationToken) =>
        await Coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false) is null;

    /// <summary>Whether it began empty. A restored, cloned or re-partitioned book did not: every release raises the epochs of such a
    /// copy.</summary>
    public async Task<bool> IsOriginalAsync(CancellationToken cancellationToken)
    {
        foreach (var key in await Coordinator.ListAsync(BookKeys.Journals, cancellationToken).ConfigureAwait(false))
        {
            if (await Coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record
                && JournalManifest.Parse(key, record.Value.Span).Epoch.Value >= NewBook.EpochGap)
                return false;
        }
        return true;
    }

    /// <summary>Whether an earlier release truncated it, so that only the sink has the timers that were pending then.</summary>
    public async ValueTask<bool> MayLackTimersAsync(CancellationToken cancellationToken) =>
        (await LedgerAudit.ReadManifestsAsync(Coordinator, cancellationToken).ConfigureAwait(false)).Values.Any(each => !each.HasAllTimers);

    /// <summary>The record of the plugins that all processes serve; null if there is none.</summary>
    public ValueTask<CoordinationRecord?> ReadPluginsAsync(CancellationToken cancellationToken) =>
        Coordinator.ReadAsync(BookKeys.Plugins, cancellationToken);

    /// <summary>Replaces a version of that record, or creates it if the version is null.</summary>
    public ValueTask<CoordinationRecord> WritePluginsAsync(byte[] value, long? version, CancellationToken cancellationToken) =>
        Coordinator.PutAsync(BookKeys.Plugins, value, version, cancellationToken);

    /// <inheritdoc cref="ICoordinator.DeleteAsync"/>
    public ValueTask DeletePluginsAsync(long version, CancellationToken cancellationToken) =>
        Coordinator.DeleteAsync(BookKeys.Plugins, version, cancellationToken);

    /// <summary>Creates a ledger for the files of a plugin. It belongs to no partition, so no owner deletes it.</summary>
    public ValueTask<ILedgerWriter> CreatePluginLedgerAsync(CancellationToken cancellationToken) =>
        Ledgers.CreateAsync(new LedgerOrigin { Purpose = LedgerPurpose.Plugin, Book = Id, Partition = -1 }.ToBytes(), cancellationToken);

    /// <summary>The book with its <see cref="Id"/>. One that 0.1.0-preview has left without an id gets one.</summary>
    public async ValueTask<StoredBook> IdentifyAsync(Scheduler scheduler, CancellationToken cancellationToken) =>
        this with { Id = await BookIdentity.EstablishAsync(Coordinator, scheduler.NewRandom(), cancellationToken).ConfigureAwait(false) };

    /// <summary>Finishes a promotion or re-partitioning that was interrupted after this book had ended.</summary>
    /// <returns>Null if it did; otherwise the book, identified and ready to move.</returns>
    public async ValueTask<StoredBook?> ResumeMoveAsync(StoredBook to, Scheduler scheduler, CancellationToken cancellationToken) =>
        await BookSuccession.TryFinishAsync(Coordinator, to.Coordinator, cancellationToken).ConfigureAwait(false)
            ? null
            : await IdentifyAsync(scheduler, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc cref="BookPromotion"/>
    public ValueTask PromoteAsync(
        StoredBook to, Func<Task> prepare, Func<Task> stop, Func<Task> finish, CancellationToken cancellationToken) =>
        new BookPromotion(this, to, finish).RunAsync(prepare, stop, cancellationToken);

    public ValueTask DisposeAsync() => Parts.DisposeAsync();
}
