using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Finds an aggregate that a changed state type could not read, because its first events are deleted and its snapshot has an earlier shape.
/// It reads the stored book, so it works before the release owns a partition, and while another release does.
/// </summary>
/// <param name="storage">The store of the book.</param>
/// <param name="model">The release.</param>
internal sealed class SnapshotCheck(StoredBook storage, BookModel model)
{
    /// <summary>How many streams of each category and partition are read.</summary>
    private const int Sampled = 256;

    /// <summary>How many are listed to find those with a snapshot.</summary>
    private const int MostListed = 64 * Sampled;

    /// <param name="changed">The states that have changed incompatibly.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is such an aggregate.</exception>
    public async ValueTask RequireReadableAsync(IReadOnlyList<TypeShape> changed, CancellationToken cancellationToken)
    {
        if (changed.Count == 0)
            return;
        await foreach (var journal in storage.ReadJournalsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await TryFindAsync(journal, changed, cancellationToken).ConfigureAwait(false) is { } unreadable)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"This release would make aggregates unreadable. {unreadable.Message}", unreadable);
        }
    }

    private async ValueTask<DaybookException?> TryFindAsync(
        StoredJournal journal, IReadOnlyList<TypeShape> changed, CancellationToken cancellationToken)
    {
        try
        {
            return await journal.LacksEventsAsync(cancellationToken).ConfigureAwait(false)
                && await StoredPartition.ReplayAsync(
                        storage.Ledgers, storage.Coordinator, journal.Partition, withCommands: false, cancellationToken)
                    .ConfigureAwait(false) is { } partition
                ? await FindAsync(partition, changed, cancellationToken).ConfigureAwait(false)
                : null;
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            return null; // a journal that is damaged, or was truncated meanwhile, proves nothing
        }
    }

    private async ValueTask<DaybookException?> FindAsync(
        StoredPartition partition, IReadOnlyList<TypeShape> changed, CancellationToken cancellationToken)
    {
        foreach (var aggregate in model.Aggregates.Where(each => changed.Any(state => state.Name == each.Category)))
        {
            var streams = partition.StreamsAsync($"{aggregate.Category}/", cancellationToken).Take(MostListed)
                .Where(stream => !stream.Head.Snapshot.IsNone && model.AggregateOf(new StreamId(stream.Name)) == aggregate);
            await foreach (var (name, head) in streams.Take(Sampled).ConfigureAwait(false))
            {
                if (await partition.Reader.WhyUnreadableAsync(name, head.View, aggregate, cancellationToken)
                    .ConfigureAwait(false) is { } unreadable)
                    return unreadable;
            }
        }
        return null;
    }
}
