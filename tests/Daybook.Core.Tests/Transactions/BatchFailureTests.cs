using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Transactions;

/// <summary>What goes wrong for one member of a batch does not change the answers of the others. Command 1 runs alone in each test, and
/// the rest queue behind it.</summary>
public sealed class BatchFailureTests
{
    private const string First = "post amy -1 bob +1 as 1";
    private static readonly CommandOptions s_large = new() { CorrelationId = new string('x', 400) };

    [Fact]
    public async Task Rejection_and_error_are_answered_once_the_members_before_them_are_durable()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync(First, "post amy -90 bob +90 as 2", "post amy -90 bob +90 as 3");
        await book.PostAsync(4, new Post(["amy", "bob"], By: null!));
        await book.RunAsync("post amy -9 bob +9 as 5", "until commit", "until decision");
        Assert.Equal(["", "", "", ""], Answers(book, 2, 5));

        await book.RunAsync("rest");

        Assert.Equal(["accepted", "rejected", "HandlerFailed", "accepted"], Answers(book, 2, 5));
        Assert.Equal(("abe=100, amy=0", "ben=100, bob=200"), (await book.StatusAsync(0), await book.StatusAsync(1)));
    }

    [Fact]
    public async Task Member_that_cannot_be_recorded_aborts_the_later_ones_which_are_decided_again()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager with { MaxRecordBytes = 300 });
        await book.RunAsync(First, "post amy -1 bob +1 as 2");
        await book.PostAsync(3, new Post(["abe", "amy"], [-50, 50]), s_large);
        await book.RunAsync("post amy -120 bob +120 as 4", "post amy -1 bob +1 as 5", "rest");

        Assert.Equal(["accepted", "TooLarge", "rejected", "accepted"], Answers(book, 2, 5));
        Assert.Equal(["p0→p1 abort 0.1.4"], book.Lines(" abort "));
        Assert.Equal(("abe=100, amy=97", "ben=100, bob=103"), (await book.StatusAsync(0), await book.StatusAsync(1)));
    }

    [Fact]
    public async Task Refused_vote_fails_only_the_member_that_causes_it()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager with { MaxRecordBytes = 300 });
        await book.RunAsync(First, "post amy -1 cat +1 as 2", "post amy -1 bob +1 as 3");
        await book.PostAsync(4, new Post(["amy", "bob"], [-50, 50]), s_large);
        await book.RunAsync("post amy -1 bob +1 as 5", "rest");

        Assert.Equal(["accepted", "accepted", "TooLarge", "accepted"], Answers(book, 2, 5));
        Assert.Empty(book.Lines(" query "));
        Assert.Equal(("abe=100, amy=96", "ben=100, bob=103"), (await book.StatusAsync(0), await book.StatusAsync(1)));
    }

    [Fact]
    public async Task Waiting_retries_get_the_error_of_the_first_attempt_and_another_command_with_its_id_runs()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager with { MaxRecordBytes = 300 });
        for (var attempt = 0; attempt < 3; attempt++)
            await book.PostAsync(2, new Post(["amy", "bob"], [-50, 50]), s_large);
        await book.RunAsync("post amy -1 bob +1 as 2", "rest");

        Assert.Equal("TooLarge TooLarge TooLarge accepted", book.AnswerTo(2));
        Assert.Equal(2, book.Lines(" prepare ").Length);
    }

    [Fact]
    public async Task Batch_that_is_too_large_to_send_is_split_and_its_members_succeed()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        var models = new CurrentModel(TranscriptBook.Model, new InjectedObjects(null));
        var codec = new MessageCodec(models, () => Guid.Empty) { MaxFrameBytes = 800 }; // room for one large member
        book.Book.Carry = message => Sendable(codec, message);
        await book.RunAsync(First);
        for (var id = 2; id <= 5; id++)
            await book.PostAsync(id, new Post(["amy", "bob"], [-1, 1]), s_large);
        await book.RunAsync("rest");

        Assert.Equal(["accepted", "accepted", "accepted", "accepted"], Answers(book, 2, 5));
        Assert.Equal([1, 4, 2, 2, 1, 1, 1, 1], book.Lines(" prepare ").Select(line => line.Split('|').Length));
        Assert.Equal(("abe=100, amy=95", "ben=100, bob=105"), (await book.StatusAsync(0), await book.StatusAsync(1)));
    }

    [Fact]
    public async Task Partition_without_an_owner_fails_only_the_members_that_need_it()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync(First, "post amy -1 cat +1 as 2", "post amy -1 bob +1 as 3", "until commit");
        await book.RunAsync("until lock", "stop p2 losing", "down p2", "rest");

        Assert.Equal(["NotOwner", "accepted"], Answers(book, 2, 3));
    }

    [Fact]
    public async Task Silent_partition_holds_up_only_the_commands_that_need_it()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync("post cat -1 cara +1 amy +1 as 1", "post cat -1 bob +1 as 2", "post cat -1 amy +1 as 3", "until commit");
        await book.RunAsync("stop p1 losing", "post cat -1 amy +1 as 4", "rest");

        Assert.Equal(["NotOwner", "accepted", "accepted"], Answers(book, 2, 4));
        var untilLastAnswer = book.Output.Reverse().SkipWhile(line => !line.Contains(": accepted", StringComparison.Ordinal));
        Assert.Equal(["at 1 s:"], untilLastAnswer.Where(line => line.StartsWith("at ", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Abort_of_a_rejected_member_does_not_abort_the_members_after_it()
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync(First, "post amy -500 bob +500 as 2", "post amy -1 bob +1 as 3", "until commit", "until decision");

        var late = new DecisionMessage(new TransactionId(default, new Epoch(1), 2), new PartitionId(1), commit: false);
        await book.Book.DeliverAsync(new Sent(default, late));
        await book.RunAsync("rest");

        Assert.Equal(("abe=100, amy=98", "ben=100, bob=102"), (await book.StatusAsync(0), await book.StatusAsync(1)));
    }

    [Theory]
    [InlineData("keeping", "abe=100, amy=95", "ben=102, bob=103")]
    [InlineData("losing", "abe=100, amy=99", "ben=100, bob=101")]
    public async Task New_owners_settle_a_prepared_batch(string decisions, string coordinator, string participant)
    {
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        await book.RunAsync(First, "post amy -1 bob +1 as 2", "post amy -1 ben +1 as 3", "post amy -2 bob +1 ben +1 as 4");
        await book.RunAsync("until commit", "until decision", "restart p1 keeping", $"restart p0 {decisions}", "rest");

        Assert.Equal((coordinator, participant), (await book.StatusAsync(0), await book.StatusAsync(1)));
    }

    [Fact]
    public async Task Commands_on_a_state_that_is_folded_in_place_run_alone()
    {
        var model = ModelFactory.Build([each => each.WritesSnapshots = false, each => each.AddHandlers(typeof(InPlace.Handlers))]);
        var trimmed = new SerializedStateForm(typeof(InPlace.Ledger), new JsonEventSerializer()) { WhyUnstored = "It has a field." };
        model.Aggregate(typeof(InPlace.Ledger)).Complete(trimmed, model.Codec);
        var book = await BatchingBook.OpenAsync(BatchingBook.Eager);
        for (var id = 1; id <= 4; id++)
            await book.PostAsync(id, new Post(["amy", "bob"], [-1, 1]), model: model);
        await book.RunAsync("rest");

        Assert.Equal([1, 1, 1, 1], book.Lines(" prepare ").Select(line => line.Split('|').Length));
        Assert.Equal("abe=100, amy=96", await book.StatusAsync(0));
    }

    private static string[] Answers(BatchingBook book, int first, int last) =>
        [.. Enumerable.Range(first, last - first + 1).Select(book.AnswerTo)];

    /// <summary>The message, or what a router sends if it cannot be encoded.</summary>
    private static TransactionMessage Sendable(MessageCodec codec, TransactionMessage message)
    {
        using var encoder = new RecordEncoder();
        try
        {
            codec.Write(encoder, message);
            return message;
        }
        catch (DaybookException e) when (Unsendable.Substitute(message, e) is { } substitute)
        {
            return Sendable(codec, substitute);
        }
    }

    private static class InPlace
    {
        /// <summary>JSON would lose its field, so a trimmed program cannot copy it.</summary>
        [Aggregate("account")]
        public sealed class Ledger
        {
            private readonly List<int> _postings = [];

            public static Ledger Create(Posted e) => new Ledger().Apply(e);

            public Ledger Apply(Posted e)
            {
                _postings.Add(e.By);
                return this;
            }
        }

        public static class Handlers
        {
            public static Decision Handle(Post c, IReadOnlyDictionary<string, Ledger?> keys) =>
                Decision.On(c.Keys[0]).Emit(new Posted(c.By[0])).On(c.Keys[1]).Emit(new Posted(c.By[1]));
        }
    }
}
