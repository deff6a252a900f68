using Daybook.Core.Log;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Tiering.Repartitioning;

/// <summary>
/// Makes a new book of another one, with another number of partitions. The other one works on while its events are placed anew; only the
/// last of them wait until its partitions have stopped. Until the very end the old stores have the book: if anything fails before,
/// it opens there again.
/// </summary>
/// <param name="from">The stores that have the book.</param>
/// <param name="partitions">How many partitions it has.</param>
/// <param name="to">Where the new one goes.</param>
/// <param name="options">The options of the new one.</param>
/// <param name="scheduler">Makes up its id, and runs the pauses.</param>
internal sealed class BookRepartition(StoredBook from, int partitions, StoredBook to, DaybookOptions options, Scheduler scheduler)
{
    /// <summary>This number of records is placed within a fraction of a second.</summary>
    private const int Few = 10_000;

    private const int Rounds = 20;

    private readonly Guid _book = scheduler.NewId();

    /// <summary>Receives how far it is.</summary>
    public IProgress<RepartitionProgress>? Progress { get; init; }

    /// <param name="stop">Ends the ownership of the partitions that this process has, and returns how far the reactions are.</param>
    /// <param name="cancellationToken">Stops it; the book stays where it is.</param>
    public async ValueTask RunAsync(Func<Task<IReadOnlyList<ReactionProgress>>> stop, CancellationToken cancellationToken)
    {
        var place = new NewBook(to, _book, CopyKind.Repartition);
        await place.ClaimAsync(await place.FindEarlierAsync(cancellationToken).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);
        var old = Enumerable.Range(0, partitions).Select(i => new SourceJournal(from.Ledgers, from.Coordinator, new PartitionId(i)))
            .ToArray();
        var epoch = await PrepareAsync(old, cancellationToken).ConfigureAwait(false);
        var naming = await NamingRecord.FindAsync(from.Ledgers, from.Coordinator, cancellationToken).ConfigureAwait(false);
        var journals = Enumerable.Range(0, options.Partitions)
            .Select(i => new JournalIdentity(_book, options.Partitions, new PartitionId(i)) { PreviewNames = naming.HasPreviewNames })
            .Select(identity => new TargetJournal(to.Ledgers, identity, epoch, options))
            .ToArray();
        var events = new JournalMerge(old, journals, epoch);
        await using var closing = events.ConfigureAwait(false);
        await EachAsync(journals, journal => journal.BeginLedgerAsync(cancellationToken)).ConfigureAwait(false);
        await FollowAsync(old, events, cancellationToken).ConfigureAwait(false);
        await events.CompleteAsync(cancellationToken).ConfigureAwait(false);
        await EachAsync(journals, journal => journal.TakeRecoveryPointAsync(cancellationToken)).ConfigureAwait(false);
        await EachAsync(journals, journal => place.WriteManifestAsync(journal.Partition, journal.Manifest, cancellationToken))
            .ConfigureAwait(false);
        await FollowAsync(old, events, cancellationToken).ConfigureAwait(false);
        var succession = await BookSuccession.PrepareAsync(from.Coordinator, cancellationToken).ConfigureAwait(false);
        await using var ending = succession.ConfigureAwait(false);
        var reactions = await stop().ConfigureAwait(false);
        await EachAsync(old, journal => journal.SealAsync(succession, cancellationToken)).ConfigureAwait(false);
        await CatchUpAsync(old, events, cancellationToken).ConfigureAwait(false);
        events.End();
        await EachAsync(journals, journal => journal.EndAsync(cancellationToken)).ConfigureAwait(false);
        await EachAsync(journals, journal => place.WriteManifestAsync(journal.Partition, journal.Manifest, cancellationToken))
            .ConfigureAwait(false);
        var former = new FormerPositions { Book = from.Id, Partitions = partitions, Marks = events.Marks };
        former = former with { Reactions = reactions.GroupBy(reaction => reaction.Name).ToDictionary(reaction => reaction.Key,
            reaction => StartOf(reaction, former)) };
        await place.WriteAsync(BookKeys.Naming, NamingRecord.ToBytes(naming), cancellationToken).ConfigureAwait(false);
        await place.WriteAsync(BookKeys.Partitions, new PartitionsRecord(journals.Length).ToBytes(), cancellationToken)
            .ConfigureAwait(false);
        await former.WriteAsync(to.Coordinator, cancellationToken).ConfigureAwait(false);
        var carried = await BookKeys.ReadCarriedAsync(from.Coordinator, CopyKind.Repartition, cancellationToken).ConfigureAwait(false);
        await place.CarryAsync(carried, new MovedSubscriptions(former, _book, new PartitionMap(journals.Length)).Move, cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested(); // from here on the new book has it
        await place.ReplaceAsync(succession).ConfigureAwait(false);
    }

    /// <summary>Where a reaction goes on. In a partition where it has not been it has nothing to do again.</summary>
    private long[] StartOf(IEnumerable<ReactionProgress> reaction, FormerPositions former)
    {
        var places = new ReadPlace[partitions];
        Array.Fill(places, new ReadPlace(new JournalOffset(long.MaxValue)));
        foreach (var (partition, next) in reaction.Select(progress => progress.Next))
            places[partition.Value] = new ReadPlace(next);
        return Array.ConvertAll(former.Find(new BookPosition(from.Id, places), _book).Places.ToArray(), place => place.Next.Value);
    }

    /// <summary>All at the same time: the store then writes what they have together.</summary>
    private static Task EachAsync<T>(T[] journals, Func<T, ValueTask> act) =>
        Task.WhenAll(journals.Select(journal => act(journal).AsTask()));

    /// <summary>Looks at the journals for the first time.</summary>
    /// <returns>An epoch above all that they have, also by the time they stop.</returns>
    private async ValueTask<Epoch> PrepareAsync(SourceJournal[] journals, CancellationToken cancellationToken)
    {
        foreach (var journal in journals)
        {
            await journal.RefreshAsync(cancellationToken).ConfigureAwait(false);
            await journal.RememberAsync(options.CommandWindow, cancellationToken).ConfigureAwait(false);
        }
        return new Epoch(journals.Max(journal => journal.Epoch.Value) + NewBook.EpochGap);
    }

    /// <summary>Places records until few are left, unless more come than can be placed.</summary>
    private async ValueTask FollowAsync(SourceJournal[] journals, JournalMerge events, CancellationToken cancellationToken)
    {
        for (var round = 0; round < Rounds && await CatchUpAsync(journals, events, cancellationToken).ConfigureAwait(false) > Few;)
            round++;
    }

    private async ValueTask<long> CatchUpAsync(SourceJournal[] journals, JournalMerge events, CancellationToken cancellationToken)
    {
        var measured = new JournalEnds(from.Ledgers, from.Coordinator, journals.Length, _ => null, scheduler, TimeProvider.System);
        var ends = await measured.MeasureAsync(cancellationToken).ConfigureAwait(false);
        foreach (var journal in journals)
            await journal.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var total = ends.Sum(end => end.Next.Value - end.Manifest.Start.Value);
        return await events.CatchUpAsync(Array.ConvertAll(ends, end => end.Next), Report, cancellationToken).ConfigureAwait(false);

        void Report() => Progress?.Report(new RepartitionProgress(events.Records, Math.Max(total, events.Records)));
    }
}
