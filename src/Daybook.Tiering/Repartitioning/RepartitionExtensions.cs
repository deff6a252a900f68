using System.ComponentModel;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Reactions;
using Daybook.Subjects;
using Daybook.Tiering.Progress;

namespace Daybook.Tiering;

/// <summary>Extension methods that change a book's number of partitions, or how its streams are assigned to them.</summary>
public static class RepartitionExtensions
{
    /// <summary>
    /// Copies this book into a new one with another partition count or placement rule. The book keeps serving during the copy, and closes
    /// for the last events. Then open the new one in the stores of <paramref name="target"/>, with the new count and rule. It has the same
    /// streams, versions, command outcomes and timers; reactions and named subscriptions continue. Read models are rebuilt.
    /// </summary>
    /// <remarks>
    /// On a cluster, other processes may own partitions. They lose them permanently when the new book begins, and get them back when this
    /// fails. The keys of personal data are copied to a target in PostgreSQL, unless either side has called <c>UseSubjectKeys</c>.
    /// </remarks>
    /// <param name="book">The book. It is closed when the task completes, even if it fails after the partitions have stopped.</param>
    /// <param name="target">Chooses the empty stores of the new book. The placement rule stays, unless this builder has called
    /// <c>UsePlacement</c>.</param>
    /// <param name="partitions">The number of partitions of the new book; 1 to 4096.</param>
    /// <param name="progress">Receives progress reports several times a second. May be null.</param>
    /// <param name="cancellationToken">Stops it. The book stays where it is.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is a book in the new stores, nothing would
    /// change, the count is out of range, or the new rule has a category, tenant or separator that no stream has.
    /// <see cref="ErrorCode.Truncated"/>: the book was truncated repeatedly before its events were placed. Any other: a store failed, for
    /// example because it is full. After every failure the book is where it was. Call it again: it removes what the attempt has
    /// left.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static async ValueTask RepartitionAsync(
        this IDaybook book, DaybookBuilder target, int partitions, IProgress<RepartitionProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(target);
        var leaving = await HostedStorage.OfAsync(book, cancellationToken).ConfigureAwait(false);
        await using var closing = leaving.ConfigureAwait(false);
        var ledgers = new MeteredLedgers(leaving.Storage.Ledgers, leaving.NewMeter("The repartitioning"));
        await RepartitionAsync(ledgers, leaving.Storage.Coordinator, leaving.DefaultKeys, target, partitions, StopAsync,
            progress, cancellationToken, leaving).ConfigureAwait(false);

        async Task<IReadOnlyList<ReactionProgress>> StopAsync()
        {
            await leaving.StopAsync().ConfigureAwait(false);
            return await leaving.ReactionsAsync().ConfigureAwait(false);
        }
    }

    /// <summary>The same for stores that have a book. One that was interrupted at its last step is only ended.</summary>
    /// <param name="ledgers">The ledgers of the book.</param>
    /// <param name="records">Its records.</param>
    /// <param name="keys">Its default key store; null if it has none.</param>
    /// <param name="target">As above.</param>
    /// <param name="partitions">As above.</param>
    /// <param name="stop">Ends the ownership of the partitions that this process has, and returns the sink's checkpoints.</param>
    /// <param name="progress">As above.</param>
    /// <param name="cancellationToken">As above.</param>
    /// <param name="running">The book, if this process has it open.</param>
    internal static async ValueTask RepartitionAsync(
        ILedgerStore ledgers, ICoordinator records, ISubjectKeyStore? keys, DaybookBuilder target, int partitions,
        Func<Task<IReadOnlyList<ReactionProgress>>> stop, IProgress<RepartitionProgress>? progress, CancellationToken cancellationToken,
        HostedStorage? running = null)
    {
        target.Configure(options => options.Partitions = partitions);
        target.Setup.Options.Validate();
        var repartition = new BookRepartition(target.Setup.Options, target.Scheduler, stop,
            (copied, total) => progress?.Report(new RepartitionProgress(copied, total)))
        {
            Finish = await KeyTransfer.PrepareAsync(keys, target, cancellationToken).ConfigureAwait(false),
        };
        running?.Connect(repartition);
        await repartition.RunAsync(new StoredBook(ledgers, records), target.Setup.OpenStoresAsync, cancellationToken)
            .ConfigureAwait(false);
    }
}
