using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Partitions;

/// <summary>Inputs that transcripts have no command for. A prepared transaction holds the account of Amy.</summary>
public sealed class PartitionMachineTests
{
    private static readonly StreamId s_amy = new("account/amy");
    private static readonly TransactionId s_prepared = new(new PartitionId(1), new Epoch(1), 7);
    private readonly PartitionMachine _machine;

    public PartitionMachineTests()
    {
        var state = new PartitionState(1000);
        state.Prepared.Add(s_prepared, new(s_prepared, new Location(new LedgerId(1), 1, 24), [StreamWrite.Recorded(s_amy, 1)]));
        var ownership = new Ownership(default, new PartitionMap(3), new Epoch(2), new LedgerId(2), new JournalOffset(2), _ => false);
        _machine = new(new PartitionContext(ownership, state, TranscriptBook.Model, new PartitionLimits(), new HandlerWatch()));
        Turn(new OwnershipBegan());
    }

    [Fact]
    public void Waits_for_locks_are_listed_with_their_holder()
    {
        Turn(Deposit("amy", 1), Deposit("amy", 2));
        var request = new InspectRequest<IReadOnlyList<LockWait>>(partition => partition.LockWaits());
        Assert.Equal([new Reply(request, null)], Turn(request).Replies);
        Assert.Equal([new LockWait(s_amy, $"transaction {s_prepared}", 2)], request.Response);
    }

    [Fact]
    public void Question_for_a_resolution_is_answered_once_that_is_durable()
    {
        var question = new ResolutionRequest(s_prepared);
        Assert.Empty(Turn(question, new DecisionMessage(s_prepared, default, commit: true)).Replies);
        Assert.Equal([new Reply(question, null)], Turn(new EntryDurable()).Replies);
        Assert.Equal(new JournalOffset(2), question.Response);
    }

    /// <summary>A successor may have prepared the transaction, or created streams.</summary>
    [Fact]
    public void F4_unknown_transaction_and_list_of_streams_need_a_valid_lease()
    {
        Request[] questions = [new ResolutionRequest(new(new PartitionId(1), new Epoch(1), 8)), new ListRequest("", default)];

        Assert.All(questions, question => Assert.Equal([new Reply(question, null, IsFromMemory: true)], Turn(question).Replies));
    }

    [Fact]
    public void Old_ledger_is_changed_once_its_entries_are_durable_unless_it_has_none()
    {
        Assert.Null(Turn(new LedgerAged()).NextLedgerFrom);
        Turn(Deposit("abe", 1));
        Assert.Null(Turn(new LedgerAged()).NextLedgerFrom);
        Assert.Equal(new JournalOffset(3), Turn(new EntryDurable()).NextLedgerFrom);
    }

    [Fact]
    public void T6_owner_that_stops_answers_each_request_wherever_it_waits()
    {
        Request inFlight = Deposit("abe", 1), unsent = Deposit("abe", 2), retry = Deposit("abe", 2), locked = Deposit("amy", 3);
        Request undecided = Command(new Post(["amy", "bob"], [1, 1]), 4), held = Deposit("abe", 5);
        Turn(inFlight);
        var output = new PartitionOutput();
        foreach (var input in new PartitionInput[] { unsent, retry, locked, undecided, new LedgerAged(), held })
            _machine.Step(input, output);

        _machine.Abandon(new DaybookException(ErrorCode.StoreFailed, "The store failed."), output);

        var answers = output.Replies.ToDictionary(reply => reply.Request, TranscriptWords.AnswerOf);
        Assert.IsType<Outcome.InDoubt>(answers[inFlight]);
        Assert.All([unsent, retry, locked, undecided, held], request => Assert.IsAssignableFrom<DaybookException>(answers[request]));
    }

    private static CommandRequest<Post> Deposit(string account, int id) => Command(new Post([account], [1]), id);

    private static CommandRequest<Post> Command(Post post, int id) =>
        new(TranscriptBook.Model.Command<Post>(), post, TranscriptWords.Command(id), CommandOptions.None);

    private PartitionOutput Turn(params PartitionInput[] inputs)
    {
        var output = new PartitionOutput();
        _machine.BeginTurn(0, TimeSpan.Zero, output);
        foreach (var input in inputs)
            _machine.Step(input, output);
        _machine.EndTurn(output);
        return output;
    }
}
