using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Projections;

/// <summary>What the ordered builds of a book read: the journals of all partitions, wherever they are owned.</summary>
/// <param name="count">How many partitions the book has.</param>
internal sealed class OrderedSource(int count)
{
    private TransactionReaders _readers = null!;
    private IPartitionClient _owners = null!;

    /// <summary>Measures the ledgers of other processes' partitions; null to ask their owners.</summary>
    public BookFeeds? Stored { get; init; }

    /// <summary>The partition whose claim in the sink fences a whole build. Its owner runs the builds that have no stored lead.</summary>
    public static PartitionId First => default;

    public int Count => count;

    /// <summary>The partitions of this process.</summary>
    public PartitionRouter? Router { get; private set; }

    public IPartitionClient Owners => _owners;

    /// <summary>Whether several processes own partitions at the same time.</summary>
    public bool IsSpread => Router is { Clock.IsSole: false };

    /// <inheritdoc cref="PartitionRouter.FeedOf"/>
    public PartitionFeed? FeedOf(PartitionId partition) => Router?.FeedOf(partition);

    public IEnumerable<PartitionId> Partitions => Enumerable.Range(0, count).Select(number => new PartitionId(number));

    /// <summary>Call it before the book starts.</summary>
    public void Connect(TransactionReaders readers, IPartitionClient owners, PartitionRouter? router) =>
        (_readers, _owners, Router) = (readers, owners, router);

    /// <summary>The head of a partition that is owned in this process; null for any other.</summary>
    public JournalOffset? HeadOf(PartitionId partition) => Router?.HeadOf(partition);

    /// <summary>The reads that the builds share, if their polls show how far the journals of other processes have grown.</summary>
    public SharedSteps? Polled => _readers.Shared is { PollsOwners: true } shared ? shared : null;

    /// <summary>Asks the owner of a partition which records it has. An owner that was replaced does not answer.</summary>
    /// <exception cref="DaybookException">A transient error if it has had no owner for the length of a request.</exception>
    public async Task<FeedRange> MeasureAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var owners = new JournalSteps(_owners, Stored);
        var extent = await OwnedAsync(_readers.RetryAsync(
            partition, () => owners.MeasureAsync(partition, cancellationToken), cancellationToken)).ConfigureAwait(false);
        return new FeedRange(extent.Start, extent.End);
    }

    /// <summary>Opens the merge at a position, or without one at the first records that are kept.</summary>
    public Task<TransactionReader> OpenAsync(TransactionPosition? from, MergeRules rules, CancellationToken cancellationToken) =>
        OwnedAsync((_readers with { Rules = rules }).OpenAsync(from, isEndless: true, cancellationToken));

    /// <summary>A runner stops at <see cref="ErrorCode.NotOwner"/>, but this one has not lost its own partition.</summary>
    private static async Task<T> OwnedAsync<T>(ValueTask<T> asked)
    {
        try
        {
            return await asked.ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The projection needs every partition. {e.Message}", e);
        }
    }
}
