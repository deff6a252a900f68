using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Consumers;

/// <summary>Where a reader by transaction finds the journals.</summary>
internal interface IStepSource
{
    /// <summary>The same journals, with no bound where one could only be assumed after a delay.</summary>
    IStepSource WithoutDelays => this;

    /// <summary>What a journal holds now, with every record that another partition has acted on.</summary>
    ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken);

    /// <summary>Finds where a journal's records up to a number end. The caller has read that number in some journal.</summary>
    ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken);

    /// <summary>Reads on, and waits when there is nothing new. It may leave out commands of one partition that fail a filter.</summary>
    ValueTask<StepBatch> ReadAsync(
        PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken);
}

/// <summary>Asks the owners, which know of a record as soon as it is durable. A process that cannot reach them reads the ledgers.</summary>
/// <param name="partitions">Asks the owners.</param>
/// <param name="stored">Opens the ledgers, if there is no network; otherwise null.</param>
/// <param name="owners">Is asked for the bounds that the ledgers cannot give, if it has a network.</param>
internal sealed class JournalSteps(IPartitionClient partitions, BookFeeds? stored, IPartitionClient? owners = null) : IStepSource
{
    private readonly LedgerFeed?[] _feeds = new LedgerFeed?[stored?.Partitions ?? 0];

    public IStepSource WithoutDelays => new JournalSteps(partitions, stored, owners) { Assumes = false };

    private bool Assumes { get; init; } = true;

    public ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken) =>
        stored?.IsOwned(partition) is false
            ? stored.ExtentAsync(partition, cancellationToken)
            : partitions.QueryAsync(new ExtentRpc(partition), cancellationToken);

    public async ValueTask<StepBatch> ReadAsync(
        PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken)
    {
        if (stored?.IsOwned(partition) is not false)
        {
            var request = new StepsRpc(partition, from, size) { Filter = filter };
            return await partitions.QueryAsync(request, cancellationToken).ConfigureAwait(false);
        }
        var feed = await LedgersOfAsync(partition, cancellationToken).ConfigureAwait(false);
        return await feed.ReadStepsAsync(from, size, filter, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken)
    {
        if (stored?.IsOwned(partition) is false)
        {
            var feed = await LedgersOfAsync(partition, cancellationToken).ConfigureAwait(false);
            if (await feed.BoundAsync(seen, cancellationToken).ConfigureAwait(false) is { } bound)
                return bound;
            if (owners is not RoutedPartitions)
                return Assumes
                    ? await stored.AssumedBounds.OfAsync(feed, seen, cancellationToken).ConfigureAwait(false)
                    : SequenceBound.None;
        }
        var client = owners ?? partitions;
        return client is RoutedPartitions routed
            ? await routed.BoundAsync(partition, seen, cancellationToken).ConfigureAwait(false)
            : await client.QueryAsync(new BoundRpc(partition, seen), cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<LedgerFeed> LedgersOfAsync(PartitionId partition, CancellationToken cancellationToken) =>
        _feeds[partition.Value] ??= await stored!.OpenLedgersAsync(partition, cancellationToken).ConfigureAwait(false);
}
