using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Reactions;
using Daybook.Subjects;
using Daybook.Tiering.Progress;

namespace Daybook.Tiering;

/// <summary>Extension methods that change a book's number of partitions, or how its streams are assigned to them.</summary>
internal static class RepartitionExtensions
{
    /// <inheritdoc cref="TieringAdminExtensions.RepartitionAsync"/>
    internal static async ValueTask RepartitionAsync(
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
    /// <param name="inSink">Otherwise returns the sink's checkpoints without stopping anything.</param>
    internal static async ValueTask RepartitionAsync(
        ILedgerStore ledgers, ICoordinator records, ISubjectKeyStore? keys, DaybookBuilder target, int partitions,
        Func<Task<IReadOnlyList<ReactionProgress>>> stop, IProgress<RepartitionProgress>? progress, CancellationToken cancellationToken,
        HostedStorage? running = null, Func<Task<IReadOnlyList<ReactionProgress>>>? inSink = null)
    {
        target.Configure(options => options.Partitions = partitions);
        target.Setup.Options.Validate();
        var repartition = new BookRepartition(target.Setup.Options, target.Scheduler, stop,
            (copied, total) => progress?.Report(new RepartitionProgress(copied, total)))
        {
            Finish = await KeyTransfer.PrepareAsync(keys, target, cancellationToken).ConfigureAwait(false),
            InSink = inSink,
            IsOpenHere = running is not null,
        };
        running?.Connect(repartition);
        await repartition.RunAsync(new StoredBook(ledgers, records), target.Setup.OpenStoresAsync, cancellationToken)
            .ConfigureAwait(false);
    }
}
