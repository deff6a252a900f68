using System.Runtime.InteropServices;
using Daybook.Coordination;

namespace Daybook.Core.Partition;

/// <summary>
/// Delivers the replies and messages that an owner's machine has released. Those that no append proves are replaced by an error while the
/// lease is not valid (invariant F4).
/// </summary>
/// <param name="partition">The partition.</param>
/// <param name="lease">The owner's lease.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="send">Carries a message to another partition.</param>
internal sealed class OutputSender(PartitionId partition, ILease lease, PartitionServices services, Action<TransactionMessage> send)
{
    private readonly MessageBundler _bundler = new();

    public CommandProgress Progress { get; } = new(services.Time);

    public bool HasLease => lease.IsValid;

    /// <summary>Delivers replies and clears the list. Called in the owner's turn.</summary>
    public void Send(List<Reply> replies, long now)
    {
        if (replies.Count == 0)
            return;
        var span = CollectionsMarshal.AsSpan(replies);
        foreach (ref var reply in span)
        {
            if (reply.IsFromMemory && !lease.IsValid)
                reply = new Reply(reply.Request, PartitionErrors.Unsure(partition));
            if (reply.Request is not WriteRequest write)
                continue;
            IdGuard.Release(services.Ids, write);
            Progress.EndInTurn(write.Response, reply.Error, now);
        }
        AnswerRun.Start(services.Scheduler, span);
        replies.Clear();
    }

    /// <summary>Delivers a reply that is being read from the journal.</summary>
    public async Task SendAsync(Task<Reply> reading)
    {
        var reply = await reading.ConfigureAwait(false);
        if (reply.Request is WriteRequest write)
        {
            IdGuard.Release(services.Ids, write);
            Progress.End(write.Response, reply.Error, services.Time.GetTimestamp());
        }
        AnswerRun.Start(services.Scheduler, reply);
    }

    /// <summary>Sends messages and clears the list. Called once a turn, so that a receiver handles many in one entry.</summary>
    public void Send(List<TransactionMessage> messages)
    {
        _bundler.Bundle(messages);
        foreach (var message in messages)
        {
            send(message switch
            {
                GrantMessage grant when !lease.IsValid => grant.Refused(PartitionErrors.Unsure(partition)),
                VoteMessage { IsFromMemory: true } vote when !lease.IsValid => vote.Refused(PartitionErrors.Unsure(partition)),
                _ => message,
            });
        }
        messages.Clear();
    }
}
