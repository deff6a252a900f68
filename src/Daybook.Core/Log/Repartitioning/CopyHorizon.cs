using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Asks the owner of a partition where its records up to a number end.</summary>
internal delegate ValueTask<SequenceBound> BoundSource(PartitionId partition, SequenceNumber seen, CancellationToken cancellationToken);

/// <summary>Finds how far a running book can be copied in order: an append in flight may precede what other journals show.</summary>
/// <param name="book">The book.</param>
/// <param name="partitions">Its partition count.</param>
/// <param name="owners">Null if this process cannot reach them.</param>
/// <param name="scheduler">Runs the pauses.</param>
internal sealed class CopyHorizon(StoredBook book, int partitions, BoundSource? owners, Scheduler scheduler)
{
    /// <summary>Appends in flight are expected to end within this time. The copy notices if one has not.</summary>
    private static readonly TimeSpan s_inFlight = TimeSpan.FromSeconds(2);

    private readonly JournalEnds _ends = new(book.Ledgers, book.Coordinator, partitions, _ => null, scheduler, TimeProvider.System);
    private SequenceNumber _through;

    /// <returns>A number that covers all that was durable at the call, and ends that include all records up to it.</returns>
    public async ValueTask<(JournalEnd[] Ends, SequenceNumber Through)> MeasureAsync(bool isSealed, CancellationToken cancellationToken)
    {
        var (ends, before) = (await _ends.MeasureAsync(cancellationToken).ConfigureAwait(false), _through);
        if (isSealed)
            return (ends, SequenceNumber.MaxValue);
        foreach (var (i, end) in ends.Index())
            _through = SequenceNumber.Max(_through, await NumberOfAsync(new PartitionId(i), end, cancellationToken).ConfigureAwait(false));
        if (_through == before)
            return (ends, _through);
        var hasOneWriter = Array.TrueForAll(ends, end => end.Manifest.Ceiling is null or { Ticks: long.MaxValue });
        if (hasOneWriter && book.Ledgers.OrdersAcrossLedgers)
            return (await _ends.MeasureAsync(cancellationToken).ConfigureAwait(false), _through);
        if (await TryAskAsync(ends, cancellationToken).ConfigureAwait(false))
            return (ends, _through);
        if (!hasOneWriter || !book.Ledgers.ListsLocally)
            await scheduler.DelayAsync(s_inFlight, scheduler.RunningClock(TimeProvider.System), cancellationToken).ConfigureAwait(false);
        return (await _ends.MeasureAsync(cancellationToken).ConfigureAwait(false), _through);
    }

    private async ValueTask<bool> TryAskAsync(JournalEnd[] ends, CancellationToken cancellationToken)
    {
        try
        {
            for (var i = 0; owners is not null && i < partitions; i++)
            {
                var bound = await owners(new PartitionId(i), _through, cancellationToken).ConfigureAwait(false);
                ends[i] = bound.End > ends[i].Next ? ends[i] with { Next = bound.End } : ends[i];
            }
            return owners is not null;
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return false; // a partition without an owner must not prevent the copy
        }
    }

    private async ValueTask<SequenceNumber> NumberOfAsync(PartitionId partition, JournalEnd end, CancellationToken cancellationToken)
    {
        if (end.Number.IsStored || end.Manifest.Ceiling is null || end.Next <= end.Manifest.Start)
            return end.Number;
        try
        {
            return await new JournalReader(book.Ledgers, BookKeys.Manifest(partition), end.Manifest)
                .NumberAtAsync(end.Next.Plus(-1), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            throw new DaybookException(ErrorCode.Truncated, $"Events of partition {partition} were deleted during the copy. Try again.", e);
        }
    }
}
