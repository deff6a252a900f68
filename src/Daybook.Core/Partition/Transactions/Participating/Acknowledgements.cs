using System.Runtime.InteropServices;

namespace Daybook.Core.Partition;

/// <summary>
/// Tells coordinators which commits are durably applied here. No client waits for that, so a busy participant collects many for one
/// message. It sends the rest when it becomes idle, and at each periodic check.
/// </summary>
internal sealed class Acknowledgements(PartitionContext context)
{
    /// <summary>A participant is busy once it has received this many commit messages without becoming idle.</summary>
    private const int BusyFrom = 8;

    private const int MostCollected = 64;

    private readonly Dictionary<PartitionId, AppliedMessage> _unsent = [];
    private long _sinceIdle;

    /// <summary>Notes a commit whose resolved record has been written, though it may not be durable yet.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="isKnown">False if nothing is prepared for it here, so that no record is written now.</param>
    public void Add(TransactionId id, bool isKnown)
    {
        ref var message = ref CollectionsMarshal.GetValueRefOrAddDefault(_unsent, id.Coordinator, out _);
        if (message is null)
            message = new AppliedMessage(id, context.Id);
        else
            message.Add(id);
        message.IsFromMemory |= !isKnown;
    }

    /// <summary>Called after each commit message.</summary>
    public void SendIfDue(PartitionId coordinator)
    {
        if (!_unsent.TryGetValue(coordinator, out var message) || (++_sinceIdle >= BusyFrom && message.Count < MostCollected))
            return;
        _unsent.Remove(coordinator);
        context.Outbox.SendWhenDurable(message);
    }

    public void SendAll()
    {
        foreach (var (_, message) in _unsent)
            context.Outbox.SendWhenDurable(message);
        _unsent.Clear();
    }

    /// <summary>The participant has no branch left.</summary>
    public void Idle()
    {
        _sinceIdle = 0;
        SendAll();
    }
}
