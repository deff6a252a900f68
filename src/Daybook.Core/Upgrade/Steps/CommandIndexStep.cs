using Daybook.Core.Log;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Indexes the command ids of a journal that has outgrown its window without an index, as 0.1.0 leaves it. An earlier owner may have had a
/// larger window, so the step goes back to the end of the retention or of the largest window, before the partition serves. Each run is
/// stored on its own. The index covers older records in the background.
/// </summary>
internal sealed class CommandIndexStep : UpgradeStep
{
    public override string Name => "Index command ids";

    public override bool IsPending(PartitionFacts partition) => partition.Journal.IsBeingIndexed;

    public ValueTask RunAsync(PartitionId partition, CommandIndexer indexer, UpgradeContext context, CancellationToken cancellationToken) =>
        indexer.Index is not { IsAdopting: true } ? default : LogAsync(partition, context, async () =>
        {
            for (var left = CommandIndex.MostInMemory; indexer.Index is { IsAdopting: true } index;)
            {
                left -= await indexer.BackfillAsync(index, left, cancellationToken).ConfigureAwait(false);
                context.Logger.IndexedBackTo(partition, indexer.Index.Start);
            }
        });
}
