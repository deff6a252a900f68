using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Appends an owner's entries to its journal, and reports which have become durable. Any failure ends the ownership.</summary>
/// <param name="journal">The journal.</param>
/// <param name="sequencer">Numbers and appends the entries.</param>
/// <param name="feed">Is offered each entry.</param>
/// <param name="commands">Is offered each entry too.</param>
/// <param name="appends">The appends in flight.</param>
internal sealed class EntryWriter(
    Journal journal, JournalSequencer sequencer, PartitionFeed feed, AppendedCommands commands, AppendsInFlight appends)
{
    private readonly Queue<uint> _entries = [];
    private JournalOffset _next = feed.Head;

    /// <summary>How long the oldest append has been waiting for the ledger; zero when none is.</summary>
    public TimeSpan Waiting => appends.Waiting;

    /// <returns>The error if the append failed at once; else null.</returns>
    public DaybookException? Append(Batch batch)
    {
        Invariant.Holds(batch.Entry.First == _next, "offsets are dense (invariant J1)");
        _next = batch.Entry.Next;
        var append = sequencer.AppendAsync(batch);
        feed.Offer(batch.Entry);
        commands.Offer(batch.Entry.Next, batch.Entry.Bytes.Span);
        if (append.IsFaulted)
            return ErrorOf(append);
        _entries.Enqueue(batch.Entry.Entry);
        appends.Add(append);
        return null;
    }

    /// <summary>Takes the oldest append if it is durable. Call it until it returns false, after an append has settled.</summary>
    /// <param name="error">Why the oldest append failed; null if it did not.</param>
    public bool TryTakeDurable(out DaybookException? error)
    {
        error = null;
        if (!appends.TryTake(out var append))
        {
            appends.Await();
            return false;
        }
        if (append.IsCompletedSuccessfully)
            Invariant.Holds(append.Result.Value == _entries.Dequeue(), "replies wait for their own entry to be durable (invariant J4)");
        else
            error = ErrorOf(append);
        return error is null;
    }

    /// <summary>Continues the journal in a new ledger. Never throws.</summary>
    /// <returns>The input that reports the result.</returns>
    public async Task<PartitionInput> RollAsync(JournalOffset next)
    {
        try
        {
            await journal.RollAsync(next, CancellationToken.None).ConfigureAwait(false);
            return new LedgerChanged(journal.Ledger);
        }
        catch (Exception e)
        {
            return new OwnershipEnding(e as DaybookException ?? new DaybookException(ErrorCode.StoreFailed,
                $"The journal of partition {feed.Partition} could not continue in a new ledger: {e.Message}", e));
        }
    }

    private DaybookException ErrorOf(Task append) => append.Exception?.InnerException as DaybookException
        ?? new DaybookException(ErrorCode.StoreFailed,
            $"An append to the journal of partition {feed.Partition} failed: {append.Exception?.InnerException?.Message}",
            append.Exception?.InnerException);
}

/// <summary>The oldest append has succeeded or failed. Only the driver handles it.</summary>
internal sealed class AppendSettled : PartitionInput;

/// <summary>The ownership must end. Only the driver handles it.</summary>
internal sealed class OwnershipEnding(DaybookException why) : PartitionInput
{
    public DaybookException Why { get; } = why;
}
