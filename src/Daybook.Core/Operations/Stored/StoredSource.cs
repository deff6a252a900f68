using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Upgrade;
using Daybook.Reactions;

namespace Daybook.Core.Operations;

/// <summary>Replays the partitions of a stored book, which shows them as their next owners would find them.</summary>
internal sealed class StoredSource(StoredBook book) : IBookSource
{
    /// <summary>A partition may be both a participant and a coordinator; it is replayed once.</summary>
    private readonly ConcurrentDictionary<PartitionId, InDoubtReport> _transactions = new();
    private Tombstones? _deleted;

    public StoredBook Stored => book;

    public async Task<Tombstones> TombstonesAsync(CancellationToken cancellationToken) =>
        _deleted ??= await new TombstoneRecords(book.Coordinator).ReadAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>The partitions that ever had an owner, one at a time.</summary>
    public async IAsyncEnumerable<StoredPartition> ReplayAllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var id in await ListPartitionsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await ReplayAsync(id, cancellationToken).ConfigureAwait(false) is { } partition)
                yield return partition;
        }
    }

    /// <summary>The partition of a stream; null if it never had an owner.</summary>
    public async Task<StoredPartition?> ReplayAsync(StreamId stream, CancellationToken cancellationToken)
    {
        var map = await book.ReadMapAsync(cancellationToken).ConfigureAwait(false);
        return await ReplayAsync(map.Of(stream), cancellationToken).ConfigureAwait(false);
    }

    public async Task<Outcome?> OutcomeOfAsync(CommandId command, CancellationToken cancellationToken)
    {
        foreach (var id in await ListPartitionsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await StoredPartition.ReplayAsync(book.Ledgers, book.Coordinator, id, cancellationToken).ConfigureAwait(false) is { } found
                && await found.OutcomeOfAsync(command, cancellationToken).ConfigureAwait(false) is { } outcome)
                return outcome;
        }
        return null;
    }

    public async Task<(IReadOnlyList<PartitionId> Candidates, IReadOnlyList<PartitionId> Silent)> FindInDoubtAsync(
        CancellationToken cancellationToken) =>
        (await ListPartitionsAsync(cancellationToken).ConfigureAwait(false), []);

    public async Task<InDoubtReport?> TransactionsOfAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        if (_transactions.TryGetValue(partition, out var known))
            return known;
        var replayed = await ReplayAsync(partition, cancellationToken).ConfigureAwait(false);
        var prepared = replayed?.Prepared.Select(
            each => new InDoubtTransaction(each.Id, [.. each.Writes.Select(write => write.Stream.Value)]));
        return _transactions[partition] = new InDoubtReport([.. prepared ?? []], [.. replayed?.Decided ?? []]);
    }

    public async Task<IReadOnlyList<DeadLetter>> DeadLettersAsync(string? reaction, CancellationToken cancellationToken)
    {
        await book.CountPartitionsAsync(cancellationToken).ConfigureAwait(false); // a wrong address must not look like an empty list
        return await new LetterStore(book.Coordinator).ReadPendingAsync(reaction, cancellationToken).ConfigureAwait(false);
    }

    public async Task<IEnumerable<string>?> ReactionsAsync(CancellationToken cancellationToken) =>
        await book.PredatesProgressAsync(cancellationToken).ConfigureAwait(false) ? null
            : await ConsumerRegistry.Of(book).ReactionsAsync(cancellationToken).ConfigureAwait(false);

    public ValueTask<bool> AreSideEffectsOffAsync(CancellationToken cancellationToken) => book.AreSideEffectsOffAsync(cancellationToken);

    public Task<UpgradeStatus> UpgradeStatusAsync(CancellationToken cancellationToken) =>
        UpgradeSteps.ReadStatusAsync(book, cancellationToken);

    private async Task<PartitionId[]> ListPartitionsAsync(CancellationToken cancellationToken) =>
        [.. Enumerable.Range(0, await book.CountPartitionsAsync(cancellationToken).ConfigureAwait(false)).Select(i => new PartitionId(i))];

    private async ValueTask<StoredPartition?> ReplayAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var replayed = await StoredPartition.ReplayAsync(book.Ledgers, book.Coordinator, partition, withCommands: false, cancellationToken)
            .ConfigureAwait(false);
        replayed?.Tombstones = await TombstonesAsync(cancellationToken).ConfigureAwait(false);
        return replayed;
    }
}
