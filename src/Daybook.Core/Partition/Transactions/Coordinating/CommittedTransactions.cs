using System.Runtime.InteropServices;

namespace Daybook.Core.Partition;

/// <summary>
/// The second phase: tells the participants of each committed transaction until all have applied it, and then ends it (invariant T7). The
/// commits of one entry reach a participant in one message, and one End record covers all that an acknowledgement completes.
/// </summary>
internal sealed class CommittedTransactions(PartitionContext context, Recorder recorder)
{
    private const int MostInEndRecord = 1000;

    // The participants in here stay complete until the End record, since a recovery point must equal the replay (invariant J6).
    private readonly Dictionary<TransactionId, PartitionId[]> _decided = context.State.Decided;
    private readonly HashSet<(TransactionId, PartitionId)> _applied = [];
    private readonly List<TransactionId> _ended = [];
    private readonly Dictionary<PartitionId, DecisionMessage> _unsent = [];
    private long _unsentEntry;

    /// <summary>Notes a decision that was just written to the open entry.</summary>
    public void Add(TransactionId id, PartitionId[] participants)
    {
        _decided.Add(id, participants);
        if (_unsentEntry != context.Batches.Open.Number)
            _unsent.Clear();
        _unsentEntry = context.Batches.Open.Number;
        foreach (var participant in participants)
            SendCommit(id, participant, _unsent);
    }

    /// <summary>A participant has durably resolved some transactions.</summary>
    public void Applied(AppliedMessage message)
    {
        for (var i = 0; i < message.Count; i++)
        {
            if (IsLastToApply(message[i], message.From) && _decided.Remove(message[i]))
                _ended.Add(message[i]);
        }
        var ended = CollectionsMarshal.AsSpan(_ended);
        for (var from = 0; from < ended.Length; from += MostInEndRecord)
            recorder.End(ended.Slice(from, Math.Min(MostInEndRecord, ended.Length - from)));
        _ended.Clear();
    }

    /// <summary>Sends some of the commits again that a participant has not acknowledged.</summary>
    public void Resend(Func<TransactionId, PartitionId, bool> which)
    {
        var messages = new Dictionary<PartitionId, DecisionMessage>();
        foreach (var (id, participants) in _decided)
        {
            foreach (var participant in participants)
            {
                if (which(id, participant) && !_applied.Contains((id, participant)))
                    SendCommit(id, participant, messages);
            }
        }
    }

    /// <summary>Sends the outcome of a transaction that is no longer active. Its decision may still be in flight, and counts only once it
    /// is safe (invariant T3).</summary>
    public void SendOutcome(TransactionId id, PartitionId participant)
    {
        if (id.CoordinatorEpoch <= context.Epoch)
            context.Outbox.SendWhenSafe(new DecisionMessage(id, participant, _decided.ContainsKey(id)));
    }

    /// <summary>Adds a commit to the message that has not left for a participant yet, or sends a new one.</summary>
    private void SendCommit(TransactionId id, PartitionId participant, Dictionary<PartitionId, DecisionMessage> unsent)
    {
        ref var message = ref CollectionsMarshal.GetValueRefOrAddDefault(unsent, participant, out _);
        if (message is null)
            context.Outbox.SendWhenSafe(message = new DecisionMessage(id, participant, commit: true));
        else
            message.Add(id);
    }

    private bool IsLastToApply(TransactionId id, PartitionId from)
    {
        if (!_decided.TryGetValue(id, out var participants) || Array.IndexOf(participants, from) < 0)
            return false;
        if (participants.Length == 1)
            return true;
        _applied.Add((id, from));
        foreach (var participant in participants)
        {
            if (!_applied.Contains((id, participant)))
                return false;
        }
        foreach (var participant in participants)
            _applied.Remove((id, participant));
        return true;
    }
}
