using System.Runtime.CompilerServices;
using Daybook.Cli.Books;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Cli.Views;

/// <summary>Looks at a book through its ledgers and records, as the next owners of its partitions would find it.</summary>
internal sealed class StoredView(LookedAtBook book) : IBookView
{
    /// <summary>The last ledger of a journal is in its own store, unless the book is a clone.</summary>
    public async Task<IReadOnlyList<PartitionReport>> PartitionsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await MeasureAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (book.Under is null && e.Code == ErrorCode.NoSuchLedger)
        {
            await LookedAtBook.ExpectKeptAsync(book.Own, book.Coordinator, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    public async Task<IReadOnlyList<LeaseReport>> LeasesAsync(CancellationToken cancellationToken)
    {
        var leases = new LeaseReport[await book.PartitionsAsync(cancellationToken).ConfigureAwait(false)];
        for (var i = 0; i < leases.Length; i++)
        {
            var key = JournalIdentity.KeyOf(new PartitionId(i));
            var record = await book.Coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            leases[i] = new LeaseReport(i, await OwnerOfAsync(i, cancellationToken).ConfigureAwait(false),
                record is null ? null : JournalManifest.Parse(key, record.Value.Span).Epoch.Value);
        }
        return leases;
    }

    public async IAsyncEnumerable<StreamReport> StreamsAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var partition in book.ReplayAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var head in partition.State.Streams.All)
            {
                if (head.Version > 0 && head.Name.StartsWith(prefix, StringComparison.Ordinal))
                    yield return new StreamReport(head.Name, head.Version, partition.Id.Value);
            }
        }
    }

    public async IAsyncEnumerable<RecordedEvent> EventsAsync(StreamId stream, long from, int? last,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (await book.ReplayAsync(stream, cancellationToken).ConfigureAwait(false) is not { } partition
            || partition.ViewOf(stream) is not { } view)
            yield break;
        var first = Math.Max(from, last is { } count ? view.Version - count + 1 : 1);
        await foreach (var recorded in partition.Streams.ForwardsAsync(stream.Value, view, first, cancellationToken).ConfigureAwait(false))
            yield return recorded;
    }

    public async Task<IReadOnlyList<MeasuredFeed>> FeedsAsync(CancellationToken cancellationToken)
    {
        var feeds = new List<MeasuredFeed>();
        await foreach (var feed in book.FeedsAsync(cancellationToken).ConfigureAwait(false))
        {
            var range = await feed.RangeAsync(cancellationToken).ConfigureAwait(false);
            feeds.Add(new MeasuredFeed(feed.Partition, range.Start, range.End, feed.ReadAsync));
        }
        return feeds;
    }

    public Task<StateHistory> StatesAsync(StreamId stream, string? application, CancellationToken cancellationToken) =>
        application is not null ? FoldedAggregate.FindAsync(book, stream, application, cancellationToken)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                "Name the assembly that holds the state and events of the aggregate, by --app DLL. Only a node has them itself.");

    public async Task<OutcomeReport> OutcomeAsync(CommandId command, CancellationToken cancellationToken)
    {
        await foreach (var partition in book.ReplayAsync(cancellationToken).ConfigureAwait(false))
        {
            if (partition.State.Commands.Find(command) is { } at)
                return OutcomeReport.Of(command, await new RecordReader(partition.Journal)
                    .ReadOutcomeAsync(partition.Id, at, cancellationToken).ConfigureAwait(false));
        }
        return OutcomeReport.Of(command, null);
    }

    public async Task<TransactionsReport> InDoubtAsync(CancellationToken cancellationToken)
    {
        var partitions = await book.ReplayAsync(cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);
        var committed = partitions.SelectMany(partition => partition.State.Decided.Keys).ToHashSet();
        var found = partitions.SelectMany(partition => partition.State.Prepared.Values.Select(prepared => new PreparedReport(
            prepared.Id.ToString(), partition.Id.Value, prepared.Id.Coordinator.Value, committed.Contains(prepared.Id),
            [.. prepared.Writes.Select(write => write.Stream.Value)])));
        return new TransactionsReport([.. found], []);
    }

    public Task SettleAsync(IEnumerable<int> partitions, CancellationToken cancellationToken) => throw new DaybookException(
        ErrorCode.InvalidArgument,
        "Only the owners of the partitions can resolve a transaction. Name a node of the book as http://HOST:PORT. A book in a folder " +
        "resolves its transactions when it is opened.");

    public ValueTask DisposeAsync() => book.DisposeAsync();

    private async Task<IReadOnlyList<PartitionReport>> MeasureAsync(CancellationToken cancellationToken)
    {
        var partitions = await book.PartitionsAsync(cancellationToken).ConfigureAwait(false);
        var ends = new JournalEnds(book.Ledgers, book.Coordinator, partitions, _ => null, Scheduler.ThreadPool, TimeProvider.System);
        var found = new List<PartitionReport>();
        foreach (var (manifest, next) in await ends.MeasureAsync(cancellationToken).ConfigureAwait(false))
        {
            var owner = await OwnerOfAsync(found.Count, cancellationToken).ConfigureAwait(false);
            var replayed = next.Value - (manifest.RecoveryPoint?.Offset ?? manifest.Start).Value;
            found.Add(new PartitionReport(found.Count, owner, manifest.Epoch.Value, manifest.Start.Value, next.Value,
                manifest.Ledgers.Count, replayed));
        }
        return found;
    }

    private ValueTask<string?> OwnerOfAsync(int partition, CancellationToken cancellationToken) =>
        book.Coordinator.HolderOfAsync($"partitions/{partition}", cancellationToken);
}
