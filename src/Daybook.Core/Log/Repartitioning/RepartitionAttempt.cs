using Daybook.Core.Model;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>One attempt of a <see cref="BookRepartition"/>: follows the running book, stops it, copies the rest, and replaces it.</summary>
internal sealed class RepartitionAttempt(
    StoredBook from, MapChange maps, StoredBook to, DaybookOptions options, Scheduler scheduler, Action<long, long> progress)
{
    /// <summary>This many records are copied within a fraction of a second.</summary>
    private const int Few = 10_000;

    private const int Rounds = 20;

    private readonly Guid _id = scheduler.NewId();
    private readonly HashSet<(string Reaction, PartitionId Partition)> _expected = [];
    private readonly SourceJournal[] _sources =
    [
        .. Enumerable.Range(0, maps.Before.Count)
            .Select(i => new SourceJournal(from.Ledgers, from.Coordinator, new PartitionId(i), HeadMemory.Default(scheduler))),
    ];

    /// <summary>Whether the book's partitions were told to stop, after which no other attempt may follow.</summary>
    public bool HasStoppedBook { get; private set; }

    /// <inheritdoc cref="BookRepartition.Finish"/>
    public required Func<Task> Finish { private get; init; }

    /// <inheritdoc cref="BookRepartition.Owners"/>
    public required BoundSource? Owners { private get; init; }

    /// <summary>Runs again before the book stops, because consumers can fall behind during the copy.</summary>
    public required ConsumerCheck Consumers { private get; init; }

    /// <inheritdoc cref="CopyNumbers.HasMissedCommand"/>
    public bool HasMissedCommand { get; private set; }

    private CopyHorizon Horizon => field ??= new(from, maps.Before.Count, Owners, scheduler);

    private NewBook Book => field ??= new NewBook(to, _id, CopyKind.Repartition);

    public async ValueTask RunAsync(Func<Task<IReadOnlyList<ReactionProgress>>> stop, CancellationToken cancellationToken)
    {
        var earlier = await Book.FindEarlierAsync(cancellationToken).ConfigureAwait(false);
        await Book.ClaimAsync(earlier, cancellationToken).ConfigureAwait(false);
        var removals = await RemovalWatch.StartAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
        var epoch = await PrepareAsync(cancellationToken).ConfigureAwait(false);
        var naming = await from.ReadNamingAsync(cancellationToken).ConfigureAwait(false);
        var level = (await StoredLevel.ReadAsync(from.Coordinator, cancellationToken).ConfigureAwait(false)).Level;
        var memory = HeadMemory.ForAllPartitions(options, scheduler);
        var identities = Enumerable.Range(0, options.Partitions)
            .Select(i => new JournalIdentity(_id, options.Partitions, new PartitionId(i))
            {
                PreviewNames = naming.HasPreviewNames, Level = BookMigration.WrittenLevel(level), Placement = maps.After.Rule,
            })
            .ToArray();
        var targets = Array.ConvertAll(identities, identity => new TargetJournal(to.Ledgers, identity, epoch, options, memory));
        using var notes = new CopyNotes(to.Ledgers, identities[0].Origin(LedgerPurpose.Heads, epoch), memory);
        var merge = new JournalMerge(_sources, targets, maps, epoch, notes);
        await using var closing = merge.ConfigureAwait(false);
        await CopyWhileRunningAsync(merge, targets, cancellationToken).ConfigureAwait(false);
        await removals.ExpectNoneAsync(cancellationToken).ConfigureAwait(false);

        var succession = await BookSuccession.PrepareAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
        await using var ending = succession.ConfigureAwait(false);
        HasStoppedBook = true;
        var reactions = await stop().ConfigureAwait(false);
        await EachAsync(_sources, source => source.SealAsync(succession, cancellationToken)).ConfigureAwait(false);
        await CopyRestAsync(merge, targets, cancellationToken).ConfigureAwait(false);

        var former = new FormerPositions
        {
            Book = from.Id, Partitions = maps.Before.Count, Marks = merge.Marks,
            Placement = maps.Before.Rule.ToStored(), NewPlacement = maps.After.Rule.ToStored(),
        };
        await WriteRecordsAsync(naming, former, merge, reactions, cancellationToken).ConfigureAwait(false);
        await removals.ExpectNoneAsync(cancellationToken).ConfigureAwait(false);
        await Finish().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested(); // the last chance: the next step ends the old book
        await Book.ReplaceAsync(succession).ConfigureAwait(false);
    }

    /// <summary>Concurrently, so that the store can batch their writes.</summary>
    private static Task EachAsync<T>(T[] journals, Func<T, ValueTask> act) =>
        Task.WhenAll(journals.Select(journal => act(journal).AsTask()));

    /// <returns>An epoch above any that the sources can have by the time they stop.</returns>
    private async ValueTask<Epoch> PrepareAsync(CancellationToken cancellationToken)
    {
        var former = await FormerPositions.ReadAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
        foreach (var source in _sources)
        {
            source.PlacedEnd = former?.CopiedEndOf(source.Partition) ?? default;
            await source.RefreshAsync(cancellationToken).ConfigureAwait(false);
            await source.RememberAsync(options.CommandWindow, cancellationToken).ConfigureAwait(false);
        }
        return new Epoch(_sources.Max(source => source.Epoch.Value) + NewBook.EpochGap);
    }

    /// <summary>Does all that takes long, so that the book is down only briefly.</summary>
    private async ValueTask CopyWhileRunningAsync(JournalMerge merge, TargetJournal[] targets, CancellationToken cancellationToken)
    {
        await EachAsync(targets, target => target.BeginLedgerAsync(cancellationToken)).ConfigureAwait(false);
        await merge.PlaceKeptAsync(cancellationToken).ConfigureAwait(false);
        await merge.PlaceTimersAsync(cancellationToken).ConfigureAwait(false);
        await FollowAndCompleteAsync(merge, cancellationToken).ConfigureAwait(false);
        await EachAsync(targets, target => target.TakeRecoveryPointAsync(cancellationToken)).ConfigureAwait(false);
        await WriteManifestsAsync(targets, cancellationToken).ConfigureAwait(false);
        await Consumers.RunAsync(cancellationToken).ConfigureAwait(false);
        await FollowAsync(merge, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Each recovery point is chosen before the records are followed, so that it shows none that the copy lacks. If its owner
    /// replaces it meanwhile, that is repeated with the next.</summary>
    private async ValueTask FollowAndCompleteAsync(JournalMerge merge, CancellationToken cancellationToken)
    {
        for (var (attempt, left) = (1, _sources.ToList()); left.Count > 0; attempt++)
        {
            var points = left.ConvertAll(source => (source, source.PointIfTruncated));
            await FollowAsync(merge, cancellationToken).ConfigureAwait(false);
            foreach (var (source, point) in points)
            {
                try
                {
                    if (point is not null)
                        await merge.CompleteAsync(source, point, CatchUp, cancellationToken).ConfigureAwait(false);
                    left.Remove(source);
                }
                catch (DaybookException e) when (e.Code == ErrorCode.Truncated && attempt < Rounds)
                {
                    await source.RefreshAsync(cancellationToken).ConfigureAwait(false);
                }
            }
        }

        Task CatchUp() => CatchUpAsync(merge, cancellationToken).AsTask();
    }

    private async ValueTask CopyRestAsync(JournalMerge merge, TargetJournal[] targets, CancellationToken cancellationToken)
    {
        await CatchUpAsync(merge, cancellationToken).ConfigureAwait(false);
        await merge.EndAsync(cancellationToken).ConfigureAwait(false);
        await EachAsync(targets, target => target.EndAsync(cancellationToken)).ConfigureAwait(false);
        await WriteManifestsAsync(targets, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Copies records until few are left, unless they arrive faster than they can be copied.</summary>
    private async ValueTask FollowAsync(JournalMerge merge, CancellationToken cancellationToken)
    {
        for (var round = 0; round < Rounds && await CatchUpAsync(merge, cancellationToken).ConfigureAwait(false) > Few;)
            round++;
    }

    /// <returns>How many records were copied.</returns>
    private async ValueTask<long> CatchUpAsync(JournalMerge merge, CancellationToken cancellationToken)
    {
        var (ends, through) = await Horizon.MeasureAsync(isSealed: HasStoppedBook, cancellationToken).ConfigureAwait(false);
        foreach (var source in _sources)
            await source.RefreshAsync(cancellationToken).ConfigureAwait(false);
        await ExpectStartsAsync(merge, cancellationToken).ConfigureAwait(false);
        var total = ends.Sum(end => end.Next.Value - end.Manifest.Start.Value);
        var records = await merge.CatchUpAsync(Array.ConvertAll(ends, end => end.Next), through,
            copied => progress(copied, Math.Max(total, copied)), cancellationToken).ConfigureAwait(false);
        HasMissedCommand = merge.HasMissedCommand;
        return !HasMissedCommand ? records : throw new DaybookException(ErrorCode.Unavailable,
            "A command became durable after later ones had been copied, so the copy would have another order. The book stays where it " +
            "is. Try again, or stop the application first.");
    }

    /// <summary>A start is recorded before any record after it, so this finds all that lie before the ends that were measured.</summary>
    private async ValueTask ExpectStartsAsync(JournalMerge merge, CancellationToken cancellationToken)
    {
        foreach (var (reaction, partition) in await from.Progress.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (_expected.Add((reaction, partition))
                && await from.Progress.ReadAsync(reaction, partition, cancellationToken).ConfigureAwait(false) is { } state)
                merge.Expect(partition, new JournalOffset(state.History[0][ProgressHistory.Offset]));
        }
    }

    private Task WriteManifestsAsync(TargetJournal[] targets, CancellationToken cancellationToken) =>
        EachAsync(targets, target => Book.WriteManifestAsync(target.Partition, target.Manifest, cancellationToken));

    /// <summary>Writes the remaining coordination records, except the id.</summary>
    private async ValueTask WriteRecordsAsync(BookNaming naming, FormerPositions former, JournalMerge merge,
        IReadOnlyList<ReactionProgress> reactions, CancellationToken cancellationToken)
    {
        var consumers = new MovedConsumers(former, merge, _id, maps.After);
        var before = await StoredBook.ReadLevelAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
        var level = new StoredLevel(BookMigration.WrittenLevel(before));
        await Book.WriteAsync(BookKeys.Naming, NamingRecord.ToBytes(naming, level), cancellationToken).ConfigureAwait(false);
        await Book.WriteAsync(BookKeys.Partitions, new PartitionsRecord(maps.After).ToBytes(), cancellationToken).ConfigureAwait(false);
        await former.WriteAsync(to.Coordinator, cancellationToken).ConfigureAwait(false);
        var source = from.Adopting(reactions, TimeProvider.System);
        var found = await source.ReadCarriedAsync(CopyKind.Repartition, cancellationToken).ConfigureAwait(false);
        await new PluginCopies(from, to with { Id = _id }).MoveAsync(found, cancellationToken).ConfigureAwait(false);
        var carried = ProgressCopies.Move(found, maps.Before.Count, consumers);
        await Book.CarryAsync(LetterCopies.Move(carried, former, maps.After), consumers.Move, cancellationToken).ConfigureAwait(false);
        await BookMigration.NotePendingAsync(to.Coordinator, before, cancellationToken).ConfigureAwait(false);
    }
}
