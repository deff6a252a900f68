using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Common;

namespace Daybook.Core.Partition;

/// <summary>
/// Decides when something may leave the machine. The machine decides on state that is not durable yet, so a reply or message is held back
/// with the batch that it depends on (invariants J4, T3). A batch is <em>safe</em> for a message when it is durable, or already when the
/// ledger has accepted it if the store keeps one order between the two partitions.
/// </summary>
internal sealed class Outbox(Ownership ownership, BatchQueue batches, PartitionLimits limits)
{
    private readonly Queue<StateLoad> _heldLoads = [];
    private Predicate<TransactionMessage>? _sendsOnAcceptance;

    /// <summary>Receives everything that is released in this step.</summary>
    public PartitionOutput Output { private get; set; } = new();

    /// <summary>Replies at once, with a response that claims nothing about the journal.</summary>
    public void Reply<T>(Request<T> request, T response) => Output.Replies.Add(request.ReplyWith(response));

    /// <summary>Replies at once, from a record that is durable.</summary>
    public void Reply(Reply reply) => Output.Replies.Add(reply);

    /// <summary>Fails a request at once. Nothing may have been recorded for it.</summary>
    public void Fail(Request request, DaybookException error) => Output.Replies.Add(new Reply(request, error));

    /// <summary>Replies once everything decided so far is durable. An owner that was replaced may still do so, so the response must not
    /// claim that the journal has nothing else.</summary>
    public void ReplyWhenDurable<T>(Request<T> request, T response) =>
        (Await(batches.Last)?.Replies ?? Output.Replies).Add(request.ReplyWith(response));

    /// <summary>Fails a request once everything decided so far is durable.</summary>
    public void FailWhenDurable(Request request, DaybookException error) =>
        (Await(batches.Last)?.Replies ?? Output.Replies).Add(new Reply(request, error));

    /// <summary>Replies with what the owner has in memory, once the batch of its last change is durable. That batch may be older than the
    /// request, so the reply also needs a valid lease (invariant F4).</summary>
    public void ReplyFromMemory<T>(Request<T> request, T response, long changedIn = 0) =>
        (changedIn > batches.Durable ? Await(batches.At(changedIn)).Replies : Output.Replies)
            .Add(request.ReplyWith(response) with { IsFromMemory = true });

    /// <summary>The same for a response that depends on everything decided so far.</summary>
    public void ReplyFromAllMemory<T>(Request<T> request, T response) => ReplyFromMemory(request, response, batches.Last?.Number ?? 0);

    /// <summary>Has a request answered from a command's record, once that is durable.</summary>
    public void ReplyFromRecord(Request<Outcome> request, Location record) =>
        (Await(batches.Holding(record))?.Lookups ?? Output.Lookups).Add(new RecordLookup(request, record));

    /// <summary>Sends a message that depends on no record.</summary>
    public void Send(TransactionMessage message) => Output.Messages.Add(message);

    /// <summary>Sends a message once everything up to a batch is safe.</summary>
    public void SendWhenSafe(TransactionMessage message, long batch)
    {
        var isSafe = batch <= batches.Durable || (batch < batches.Open.Number && ownership.SharesOrder(message.To));
        (isSafe ? Output.Messages : Await(batches.At(batch)).Messages).Add(message);
    }

    /// <summary>Sends a message once everything decided so far is safe.</summary>
    public void SendWhenSafe(TransactionMessage message) => SendWhenSafe(message, batches.Last?.Number ?? batches.Durable);

    /// <summary>Sends a message once everything decided so far is durable, even if the store keeps one order.</summary>
    public void SendWhenDurable(TransactionMessage message) =>
        (Await(batches.Last)?.DurableMessages ?? Output.Messages).Add(message);

    /// <summary>Has a state loaded, once all its events are durable.</summary>
    public void Load(StateLoad load)
    {
        if (IsReadable(load))
        {
            Output.Loads.Add(load);
            return;
        }
        _heldLoads.Enqueue(load);
        Await(batches.At(load.Head.Hot!.ChangedIn));
    }

    /// <summary>Starts a load that depends on no record.</summary>
    public void Load(TransformLoad load) => Output.TransformLoads.Add(load);

    /// <summary>Has a command looked up in the index, which has only durable ones.</summary>
    public void Load(CommandLoad load) => Output.CommandLoads.Add(load);

    /// <summary>Asks for the next ledger. Everything decided so far must be durable.</summary>
    public void RollLedger() => Output.NextLedgerFrom = batches.Open.Entry.Next;

    /// <summary>Has a snapshot logged if it is the largest so far that takes more than half of a record.</summary>
    public void ReportSnapshotSize(string stream, int bytes)
    {
        if (bytes > (Output.LargeState?.Bytes ?? limits.MaxRecordBytes / 2))
            Output.LargeState = new LargeState(stream, bytes);
    }

    /// <summary>
    /// Whether the open batch should be written now or grow first. While other entries are in flight, one that nobody waits for grows. On
    /// an ordered store, messages leave when their entry is accepted, so an entry with messages never waits. Nor does one
    /// that a deferred entry may be waiting for.
    /// </summary>
    public bool IsOpenBatchDue()
    {
        if (batches.InFlight == 0)
            return true;
        var open = batches.Open;
        if (batches.Pending[^1].IsDeferred && (open.HasVisibleRecords || open.IsAwaited || open.DurableMessages.Count > 0))
            return true;
        var hasRoom = open.IsAwaited && batches.InFlight < limits.EntriesInFlight;
        return ownership.SharesOrder(ownership.Id)
            ? hasRoom || open.Messages.Count > 0
            : hasRoom && open.Entry.Count >= limits.LeastPipelinedRecords;
    }

    /// <summary>
    /// Hands the open batch to the ledger, and releases the messages that need no more than that. It defers an entry that nobody waits
    /// for, and one with a commit whose participants are about to resolve it. A lone transaction then takes one commit of the store.
    /// </summary>
    public void Seal()
    {
        var batch = batches.Seal(ownership.Epoch);
        Output.Entries.Add(batch);
        var commits = ownership.CanDefer && batch.Messages.Exists(static message => message is DecisionMessage { Commit: true });
        batch.Messages.RemoveAll(_sendsOnAcceptance ??= TrySendOnAcceptance);
        batch.IsDeferred = ownership.CanDefer && batch.Messages.Count + batch.DurableMessages.Count == 0
            && (commits || !(batch.HasVisibleRecords || batch.IsAwaited));
    }

    /// <summary>The oldest entry in flight is durable: releases everything that waited for it.</summary>
    public void OnEntryDurable()
    {
        var batch = batches.Complete();
        Output.Head = batch.Entry.Next;
        Output.Replies.AddRange(batch.Replies);
        Output.Lookups.AddRange(batch.Lookups);
        Output.Messages.AddRange(batch.Messages);
        Output.Messages.AddRange(batch.DurableMessages);
        while (_heldLoads.TryPeek(out var load) && IsReadable(load))
            Output.Loads.Add(_heldLoads.Dequeue());
        batches.Recycle(batch);
    }

    /// <summary>Replies to everything that is held back, for an owner that stops. A command whose entry was handed to the ledger is in
    /// doubt; the open batch is never written (invariant T6).</summary>
    /// <param name="cause">Why the owner stops.</param>
    /// <param name="nothingWritten">The error for requests that left no record.</param>
    public void Abandon(DaybookException cause, DaybookException nothingWritten)
    {
        foreach (var request in batches.Pending.SelectMany(batch => batch.Requests))
        {
            if (request is WriteRequest write)
                Reply(write, new Outcome.InDoubt(write.Id, cause.Message));
            else
                Fail(request, nothingWritten);
        }
        foreach (var request in batches.Open.Requests)
            Fail(request, nothingWritten);
    }

    [return: NotNullIfNotNull(nameof(batch))]
    private Batch? Await(Batch? batch)
    {
        Output.NeedsFlush |= batch is { IsDeferred: true };
        return batch;
    }

    private bool IsReadable(StateLoad load) => load.Head.Hot!.ChangedIn <= batches.Durable;

    private bool TrySendOnAcceptance(TransactionMessage message)
    {
        if (!ownership.SharesOrder(message.To))
            return false;
        Output.Messages.Add(message);
        return true;
    }
}
