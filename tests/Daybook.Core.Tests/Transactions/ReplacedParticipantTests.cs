using System.Collections.Concurrent;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Transactions;

/// <summary>A commit can reach an owner that was replaced before the transaction was prepared.</summary>
public sealed class ReplacedParticipantTests : ITransport
{
    private static readonly PartitionId s_participant = new(1);

    private readonly ConcurrentQueue<TransactionMessage> _sent = [];

    [Fact]
    public async Task T7_F4_unknown_commit_is_acknowledged_only_under_a_valid_lease()
    {
        var coordinator = new DoubtfulCoordinator();
        var builder = Books.Builder(coordinator: coordinator, options: options => options.Partitions = 2);
        builder.Setup.UseSeams(_ => new BookSeams { Transport = _ => this });
        await using var book = await builder.OpenAsync();

        coordinator.IsSure = false;
        await CommitAsync(book, 1);
        Assert.Empty(_sent.OfType<AppliedMessage>());

        coordinator.IsSure = true;
        await CommitAsync(book, 2);
        Assert.Equal(IdOf(2), Assert.Single(_sent.OfType<AppliedMessage>()).Transaction);
    }

    void ITransport.Send(TransactionMessage message, Action<TransactionMessage> deliver) => _sent.Enqueue(message);

    bool ITransport.TrySendAway(TransactionMessage message) => false;

    private static TransactionId IdOf(int number) => new(default, new Epoch(1), number);

    /// <summary>Sends a commit, and waits for the refusal of a later message, which leaves after any acknowledgement.</summary>
    private async Task CommitAsync(Book book, int number)
    {
        book.Engine.Router.Receive(new DecisionMessage(IdOf(number), s_participant, commit: true));
        book.Engine.Router.Receive(new PrepareMessage(IdOf(number), s_participant, default, 0, []));
        await Wait.UntilAsync(() => _sent.OfType<VoteMessage>().Count() == number, "the participant had refused to prepare");
    }
}
