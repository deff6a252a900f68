using System.Runtime.CompilerServices;

namespace Daybook.Core.Log;

/// <summary>Takes the records of a book's journals in the order by command.</summary>
/// <param name="from">The journals.</param>
/// <param name="starts">Of records with the same time and no number, those before the start of a reaction come first.</param>
internal sealed class SourceOrder(SourceJournal[] from, ReactionStarts starts) : IAsyncDisposable
{
    private readonly CommitQueue _queue = new();
    private readonly SourceJournal?[] _ahead = new SourceJournal?[from.Length];
    private (SourceJournal Reader, StepSet Steps)?[]? _truncated;

    /// <summary>Yields the journal whose cursor is at the next record. The caller must pass that record.</summary>
    /// <param name="ends">The offset after the last record of each journal.</param>
    /// <param name="through">The greatest number to take.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async IAsyncEnumerable<SourceJournal> ReadAsync(
        JournalOffset[] ends, SequenceNumber through, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await FindKeptStepsAsync(ends, cancellationToken).ConfigureAwait(false);
        for (var i = 0; i < from.Length; i++)
            await AddAsync(from[i], ends[i], through, cancellationToken).ConfigureAwait(false);
        while (_queue.TryTake(out var next))
        {
            yield return from[next.Partition];
            await AddAsync(from[next.Partition], ends[next.Partition], through, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var reader in _ahead.Concat((_truncated ?? []).Select(each => each?.Reader)).OfType<SourceJournal>())
            await reader.DisposeAsync().ConfigureAwait(false);
    }

    private async ValueTask AddAsync(SourceJournal source, JournalOffset end, SequenceNumber through, CancellationToken cancellationToken)
    {
        if (await source.PeekAsync(end, cancellationToken).ConfigureAwait(false) is not { } next || next.Number > through)
            return;
        var sequence = next.Sequence;
        if (!sequence.IsStored && sequence != default && !next.Read().IsOrdered)
            sequence = SequenceNumber.Min(sequence, await NextOrderedAsync(source, end, cancellationToken).ConfigureAwait(false));
        var record = next.Read();
        _queue.Add(new(source.Partition.Value, sequence, record.Step, record.Transaction)
        {
            IsCopied = source.MayHaveCopies,
            Awaited = sequence.IsStored ? 0 : AwaitedBy(record),
            Tie = sequence.IsStored ? 0 : starts.CountUpTo(source.Partition, next.Offset),
        });
    }

    /// <summary>Readers skip a rejection, so its time must not hold up the records after it.</summary>
    private async ValueTask<SequenceNumber> NextOrderedAsync(SourceJournal source, JournalOffset end, CancellationToken cancellationToken)
    {
        var ahead = _ahead[source.Partition.Value] ??= source.ReadFrom(source.Entry.Frame.First);
        for (; await ahead.PeekAsync(end, cancellationToken).ConfigureAwait(false) is { } later; ahead.Pass())
        {
            if (later.Offset > source.Cursor && later.Read().IsOrdered)
                return later.Sequence;
        }
        return SequenceNumber.MaxValue;
    }

    private int AwaitedBy(in JournalRecord record)
    {
        var id = record.Transaction;
        return record.Step switch
        {
            TransactionStep.Decided => record.Participants.ToArray().Count(partition => IsKept(partition, TransactionStep.Prepared)),
            TransactionStep.Committed => IsKept(id.Coordinator, TransactionStep.Decided) ? 1 : 0,
            _ => 0,
        };

        bool IsKept(PartitionId partition, TransactionStep step) =>
            _truncated!.ElementAtOrDefault(partition.Value)?.Steps.Contains((id, step)) ?? true;
    }

    /// <summary>Reads the records without numbers of truncated journals ahead, so that nothing waits for one that is gone.</summary>
    private async ValueTask FindKeptStepsAsync(JournalOffset[] ends, CancellationToken cancellationToken)
    {
        _truncated ??= [.. from.Select(source =>
            source.Next.Value > 0 ? (source.ReadFrom(source.Next), new StepSet()) : default((SourceJournal, StepSet)?))];
        foreach (var (reader, steps) in _truncated.OfType<(SourceJournal, StepSet)>())
        {
            var end = ends[reader.Partition.Value];
            for (; await reader.PeekAsync(end, cancellationToken).ConfigureAwait(false) is { Number.IsStored: false } next; reader.Pass())
            {
                if (next.Read() is { Step: TransactionStep.Prepared or TransactionStep.Decided } record)
                    steps.Add((record.Transaction, record.Step));
            }
        }
    }
}
