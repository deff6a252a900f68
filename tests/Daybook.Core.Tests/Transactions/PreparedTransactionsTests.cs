using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Transactions;

public sealed class PreparedTransactionsTests
{
    private static readonly StreamId s_amy = new("account/amy");

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Coordinator_of_a_transaction_in_doubt_is_asked_again_when_an_operator_wants_it(bool asksAgain, int asked)
    {
        var (state, id) = (new PartitionState(1000), new TransactionId(new PartitionId(1), new Epoch(1), 7));
        state.Prepared.Add(id, new PreparedTransaction(id, new Location(new LedgerId(1), 1, 24), [StreamWrite.Recorded(s_amy, 1)]));
        var machine = new PartitionMachine(ContextOf(state));
        machine.Step(new OwnershipBegan(), new PartitionOutput());

        var output = new PartitionOutput();
        var request = new InspectRequest<InDoubtReport>(partition => partition.InDoubt(asksAgain));
        machine.Step(request, output);

        Assert.Equal(asked, output.Messages.OfType<QueryMessage>().Count(query => query.Transaction == id));
        Assert.Equal([new Reply(request, null)], output.Replies);
        var report = request.Response;
        Assert.Equal((id, "account/amy"), (report.Prepared[0].Id, report.Prepared[0].Streams[0]));
    }

    [Fact]
    public void Journal_in_which_two_prepared_transactions_hold_one_stream_is_reported_as_damaged()
    {
        var state = new PartitionState(1000);
        for (var number = 1; number <= 2; number++)
        {
            var id = new TransactionId(new PartitionId(1), new Epoch(1), number);
            state.Prepared.Add(id,
                new PreparedTransaction(id, new Location(new LedgerId(1), (uint)number, 24), [StreamWrite.Recorded(s_amy, 1)]));
        }

        var error = Assert.Throws<DaybookException>(() =>
            new PartitionMachine(ContextOf(state)).Step(new OwnershipBegan(), new PartitionOutput()));

        Assert.Equal(ErrorCode.Corrupted, error.Code);
        Assert.Contains("'account/amy'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void New_owner_sends_the_commits_that_its_journal_has_not_ended()
    {
        var (state, id) = (new PartitionState(1000), new TransactionId(default, new Epoch(1), 7));
        state.Decided.Add(id, [new PartitionId(1)]);
        var output = new PartitionOutput();

        new PartitionMachine(ContextOf(state)).Step(new OwnershipBegan(), output);

        var decision = Assert.IsType<DecisionMessage>(Assert.Single(output.Messages));
        Assert.Equal((id, new PartitionId(1), true), (decision.Transaction, decision.To, decision.Commit));
    }

    private static PartitionContext ContextOf(PartitionState state)
    {
        var ownership = new Ownership(default, new PartitionMap(2), new Epoch(2), new LedgerId(2), new JournalOffset(2), _ => false);
        return new PartitionContext(ownership, state, TranscriptBook.Model, new PartitionLimits(), new HandlerWatch());
    }
}
