using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>
/// Reads the wallets of <see cref="HotAccounts"/> by transaction while the cluster fails. It stops after a few transactions, and continues
/// from the text of its position in any process. Only top-ups may change the total.
/// </summary>
internal sealed class TransactionFollower(SimulatedCluster cluster)
{
    private static readonly TimeSpan s_turn = TimeSpan.FromSeconds(1.5);

    private readonly List<BookTransaction> _seen = [];
    private readonly Dictionary<StreamId, long> _versions = [];

    /// <returns>How many commands followed another one in a batch, and how many prepared branches were aborted.</returns>
    public static async Task<(int Batched, int Aborted)> RunAsync(SimulatedCluster cluster)
    {
        var (follower, work) = (new TransactionFollower(cluster), HotAccounts.RunAsync(cluster));
        while (!work.IsCompleted)
            await follower.ReadOnAsync(isEndless: true).ConfigureAwait(false);
        var batched = await work.ConfigureAwait(false);
        while (await follower.ReadOnAsync(isEndless: false).ConfigureAwait(false))
        {
        }
        await follower.CheckAsync().ConfigureAwait(false);
        return (batched, await cluster.InsistAsync(CountAbortsAsync).ConfigureAwait(false));
    }

    private static async ValueTask<int> CountAbortsAsync(Book book)
    {
        var (source, aborts) = (book.Client.Transactions.Source(), 0);
        foreach (var partition in book.Partitions.Select(status => status.Partition))
        {
            var extent = await source.MeasureAsync(partition, default).ConfigureAwait(false);
            for (var batch = new StepBatch(extent.Start, []); batch.Next < extent.End;)
            {
                batch = await source.ReadAsync(partition, batch.Next, 1000, null, default).ConfigureAwait(false);
                aborts += batch.Steps.Count(step => step.Kind == TransactionStep.Aborted);
            }
        }
        return aborts;
    }

    private static void Expect(bool holds, string otherwise)
    {
        if (!holds)
            throw new SimulationException($"transactions: {otherwise}");
    }

    /// <returns>False when nothing came.</returns>
    private async Task<bool> ReadOnAsync(bool isEndless)
    {
        var (from, most) = (_seen is [.., var last] ? TransactionPosition.Parse($"{last.Checkpoint}") : null, cluster.Random.Next(1, 12));
        var found = await cluster.InsistAsync(async book =>
        {
            using var until = new CancellationTokenSource(isEndless ? s_turn : Timeout.InfiniteTimeSpan, cluster.Time);
            var transactions = new List<BookTransaction>();
            try
            {
                await foreach (var next in new TransactionFeed(StoreOf(book), from, null, isEndless, until.Token).ConfigureAwait(false))
                {
                    transactions.Add(next);
                    if (transactions.Count == most)
                        break;
                }
            }
            catch (OperationCanceledException) when (until.IsCancellationRequested)
            {
            }
            return transactions;
        }).ConfigureAwait(false);
        found.ForEach(Take);
        return found.Count > 0;
    }

    private ITransactionStore StoreOf(Book book) =>
        cluster.Bug == ClusterBug.EarlyBranch ? new EarlyBranches(book) : TransactionExtensions.StoreOf(book.Streams);

    private void Take(BookTransaction next)
    {
        var booked = next.Events.Select(e => e.Deserialize()).OfType<Booked>().ToList();
        var isTopUp = booked is [var only] && Views.Current[only.View].Wallets.Length == 1;
        Expect(isTopUp || booked.Sum(e => e.By) == 0, $"the total changed by {string.Join(" and ", booked)}");
        Expect(next.IsComplete && booked.DistinctBy(e => e.View).Count() == 1, $"{string.Join(" and ", booked)} is not one transaction");
        foreach (var recorded in next.Events.Select(e => e.Recorded))
        {
            var before = _versions.GetValueOrDefault(recorded.Stream);
            Expect(recorded.Version.Value == before + 1, $"after version {before} of '{recorded.Stream}' came {recorded.Version}");
            _versions[recorded.Stream] = before + 1;
        }
        _seen.Add(next);
    }

    /// <summary>The wallets have what was seen, and a reader that resumes after any transaction gets exactly the others.</summary>
    private async Task CheckAsync()
    {
        foreach (var key in HotAccounts.Payers.Append(HotAccounts.Fees))
        {
            var wallet = await cluster.ReadAsync<Wallet>(key).ConfigureAwait(false);
            var seen = _seen.SelectMany(each => each.Events).Where(e => e.Recorded.Stream == wallet.Stream).Select(e => e.Deserialize());
            Expect(seen.OfType<Booked>().Select(e => e.View).SequenceEqual(wallet.State?.Views ?? []), $"{key} differs from what was seen");
        }
        foreach (var (index, transaction) in _seen.Index())
        {
            var rest = await cluster.InsistAsync(book => book.Streams.ReadTransactionsAsync(transaction.Checkpoint).ToListAsync())
                .ConfigureAwait(false);
            Expect(Ids(rest).SequenceEqual(Ids(_seen[(index + 1)..])), $"a reader at {transaction.Checkpoint} misses or repeats some");
        }

        static IEnumerable<Guid> Ids(List<BookTransaction> transactions) => transactions.Select(each => each.CommandId.Value).Order();
    }

    /// <summary>Commits <see cref="ClusterBug.EarlyBranch"/>, for the transactions of some numbers.</summary>
    private sealed class EarlyBranches(Book book) : ITransactionStore, IStepSource
    {
        private readonly IStepSource _journals = book.Client.Transactions.Source();

        public ValueTask<(TransactionReaders Readers, CurrentModel Models)> TransactionsAsync(CancellationToken cancellationToken) =>
            new((book.Client.Transactions with { Source = () => this, Shared = null }, book.Client.Models));

        public ValueTask<SequenceBound> BoundAsync(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken) =>
            _journals.BoundAsync(partition, seen, cancellationToken);

        public ValueTask<JournalExtent> MeasureAsync(PartitionId partition, CancellationToken cancellationToken) =>
            _journals.MeasureAsync(partition, cancellationToken);

        public async ValueTask<StepBatch> ReadAsync(
            PartitionId partition, JournalOffset from, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken)
        {
            var batch = await _journals.ReadAsync(partition, from, size, filter: null, cancellationToken).ConfigureAwait(false);
            return new StepBatch(batch.Next, [.. batch.Steps.Select(step => step.IsBranch && step.Transaction.Number % 8 == 0
                ? step with { Kind = TransactionStep.None, Participants = [] } : step)]);
        }
    }
}
