using System.Runtime.InteropServices;
using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// Delivers the replies and messages that an owner's machine has released. Those that no append proves need a valid lease (invariant F4).
/// They wait for its renewal if it has lapsed, and are replaced by an error if that fails.
/// </summary>
/// <param name="partition">The partition.</param>
/// <param name="lease">The owner's lease.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="send">Carries a message to another partition.</param>
[Unsupervised("The commit path: each reply or message is delivered, or replaced by an error.")]
internal sealed class OutputSender(PartitionId partition, ILease lease, PartitionServices services, Action<TransactionMessage> send)
{
    private readonly MessageBundler _bundler = new();

    public CommandProgress Progress { get; } = new(services.Time);

    /// <summary>Delivers replies and clears the list. Called in the owner's turn.</summary>
    public void Send(List<Reply> replies, long now)
    {
        if (replies.Count == 0)
            return;
        if (replies.Exists(static reply => reply.IsFromMemory) && !IsConfirmedNow())
        {
            foreach (var reply in replies.Where(reply => reply.IsFromMemory))
                _ = SendAsync(ConfirmedAsync(reply));
            replies.RemoveAll(static reply => reply.IsFromMemory);
        }
        var span = CollectionsMarshal.AsSpan(replies);
        foreach (ref var reply in span)
        {
            if (reply.Request is not WriteRequest write)
                continue;
            IdGuard.Release(services.Ids, write);
            Progress.EndInTurn(write.Response, reply.Error, now);
        }
        AnswerRun.Start(services.Scheduler, span);
        replies.Clear();
    }

    /// <summary>Delivers a reply that is not ready yet.</summary>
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
            if (message.NeedsLease && !IsConfirmedNow())
                _ = SendConfirmedAsync(message);
            else
                send(message);
        }
        messages.Clear();
    }

    /// <summary>Unlike <see cref="ILease.IsValid"/>, this keeps a lease that is in use renewed.</summary>
    private bool IsConfirmedNow() => lease.ConfirmAsync().AsTask() is { IsCompleted: true, Result: true };

    private async Task<Reply> ConfirmedAsync(Reply reply) =>
        await lease.ConfirmAsync().ConfigureAwait(false) ? reply : new Reply(reply.Request, PartitionErrors.Unsure(partition));

    /// <summary>An acknowledgement has no refusal. It is dropped, and the coordinator repeats its commit.</summary>
    private async Task SendConfirmedAsync(TransactionMessage message)
    {
        if (await lease.ConfirmAsync().ConfigureAwait(false))
            send(message);
        else if (message is GrantMessage grant)
            send(grant.Refused(PartitionErrors.Unsure(partition)));
        else if (message is VoteMessage vote)
            send(vote.Refused(PartitionErrors.Unsure(partition)));
    }
}
