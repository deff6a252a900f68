using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Transactions;

public sealed class MessageBundlerTests
{
    private static readonly PartitionId s_sender = new(0);

    [Fact]
    public void Votes_commits_and_acknowledgements_for_one_partition_take_the_place_of_the_first()
    {
        TransactionMessage vote = new VoteMessage(Of(1), s_sender, null), applied = new AppliedMessage(Of(1), s_sender);
        TransactionMessage query = new QueryMessage(Of(1), s_sender), commit = Decision(1, true), elsewhere = Decision(2, true);
        List<TransactionMessage> messages = [query, vote, elsewhere, commit, applied];

        new MessageBundler().Bundle(messages);

        var bundle = Assert.IsType<BundleMessage>(messages[1]);
        Assert.Equal([query, bundle, elsewhere], messages);
        Assert.Equal([vote, commit, applied], bundle.Messages);
        Assert.Equal((s_sender, new PartitionId(1)), (bundle.From, bundle.To));
    }

    [Fact]
    public void Aborts_refusals_and_messages_that_need_the_lease_travel_alone()
    {
        TransactionMessage[] before =
        [
            Decision(1, true), Decision(1, false), new VoteMessage(Of(1), s_sender, null) { IsFromMemory = true },
            new AppliedMessage(Of(1), s_sender) { IsFromMemory = true },
            new VoteMessage(Of(1), s_sender, new DaybookException(ErrorCode.NotOwner, "No.")),
        ];
        var messages = before.ToList();

        new MessageBundler().Bundle(messages);

        Assert.Equal(before, messages);
    }

    [Fact]
    public async Task Partition_handles_each_message_of_a_bundle()
    {
        var book = await BatchingBook.OpenAsync(new PartitionLimits());
        await book.RunAsync("post amy -1 bob +1 as 1", "post abe -1 ben +1 as 2", "until prepared", "deliver p0→p1", "durable p1");
        var votes = new BundleMessage([.. book.Book.OnTheWay.Select(sent => sent.Input)]);
        book.Book.OnTheWay.Clear();

        await book.Book.DeliverAsync(new Sent(votes.From, votes));
        await book.RunAsync("durable p0");

        Assert.Equal(["p0→p1 commit 0.1.1 0.1.2"], book.Lines(" commit "));
    }

    private static TransactionId Of(int coordinator) => new(new PartitionId(coordinator), new Epoch(1), 1);

    private static DecisionMessage Decision(int to, bool commit) => new(Of(s_sender.Value), new PartitionId(to), commit);
}
