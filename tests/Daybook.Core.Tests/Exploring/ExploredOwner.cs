using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>Drives the real machine of one ownership, and checks each reply against what is durable at that moment.</summary>
internal sealed class ExploredOwner
{
    private const int TicksOfTimeout = 2;

    private static readonly AggregateModel s_account = TranscriptBook.Model.Aggregate(typeof(Account));

    private readonly int _partition;
    private readonly Epoch _epoch;
    private readonly PartitionMachine _machine;
    private readonly PartitionOutput _output = new();
    private readonly List<WriteRequest> _unanswered = [];
    private int _ticks;

    /// <summary>Takes a partition over, in a ledger with the number of the epoch.</summary>
    public ExploredOwner(Setting setting, int partition, Epoch epoch, JournalEntry[] journal)
    {
        (_partition, _epoch, Journal, Durable) = (partition, epoch, [.. journal], journal.Length);
        var state = new PartitionState(commandWindow: 16);
        var replay = new Replay(state);
        foreach (var entry in journal)
            replay.Apply(entry, default);
        var ownership = new Ownership(new PartitionId(partition), new PartitionMap(Setting.Partitions), epoch, new LedgerId(epoch.Value),
            journal is [.., var last] ? last.Frame.Next : default, _ => setting.ClaimsOrder);
        _machine = new PartitionMachine(new PartitionContext(ownership, state, TranscriptBook.Model, Setting.Limits, new HandlerWatch()));
        Turn(new OwnershipBegan());
    }

    /// <summary>The durable entries, then those in flight.</summary>
    public List<JournalEntry> Journal { get; }

    public int Durable { get; private set; }

    public List<TransactionMessage> Sent => _output.Messages;

    public bool NeedsTicks => _machine.NeedsTicks;

    public bool OwesReplies => _unanswered.Count > 0;

    public int Timeouts => _ticks / TicksOfTimeout;

    private JournalFacts DurableFacts => new(_partition, Journal.Take(Durable));

    public UInt128 HashWith(StateHash hash) =>
        hash.Of(_machine, _unanswered, _ticks, Durable, Journal.ConvertAll(entry => entry.Data.ToArray()));

    /// <summary>The commands arrive in one turn, and what that records at once becomes durable.</summary>
    public void Submit(params int[] commands)
    {
        _unanswered.AddRange(commands.Select(number => new CommandRequest<Post>(
            TranscriptBook.Model.Command<Post>(), Setting.Commands[number], TranscriptWords.Command(number), CommandOptions.None)));
        Turn([.. _unanswered]);
        while (Durable < Journal.Count)
            Flush();
    }

    public void Flush()
    {
        Durable++;
        Turn(new EntryDurable());
    }

    /// <summary>Two checks pass, so that whatever is unanswered is sent again.</summary>
    public void TimeOut()
    {
        Turn(new Tick());
        for (var i = 0; i < TicksOfTimeout; i++)
        {
            _ticks++;
            Turn(new Tick());
        }
    }

    /// <summary>A read either waits, or shows exactly what is durably committed. The owner is not used afterwards.</summary>
    public void ProbeRead() => Turn(new ReadRequest(StreamId.For("account", Setting.Accounts[_partition]), s_account));

    /// <summary>One turn. States are loaded within it.</summary>
    public void Turn(params PartitionInput[] inputs)
    {
        _machine.BeginTurn(DateTime.UnixEpoch.Ticks, _ticks * Setting.Limits.ResendAfter, _output);
        foreach (var input in inputs)
            _machine.Step(input, _output);
        for (var i = 0; i < _output.Loads.Count; i++)
        {
            var (head, view, model) = _output.Loads[i];
            _machine.Step(new StateLoaded(head, model, new Account(DurableFacts.BalanceAt(view.Version)), null), _output);
        }
        _machine.EndTurn(_output);
        CarryOut();
    }

    private void CarryOut()
    {
        foreach (var entry in _output.Entries.Select(batch => batch.Entry))
            Journal.Add(new(entry.Ledger, entry.Entry, new EntryFrame(_epoch, entry.First, entry.Count), entry.Bytes.ToArray()));
        foreach (var reply in _output.Replies)
            Check(reply);
        foreach (var lookup in _output.Lookups)
            Answer((WriteRequest)lookup.Request, DurableFacts.Outcomes.ContainsKey(NumberOf((WriteRequest)lookup.Request)));
        _output.Entries.Clear();
        _output.Replies.Clear();
        _output.Lookups.Clear();
        _output.Loads.Clear();
        _output.Head = null;
    }

    private void Check(Reply reply)
    {
        var facts = DurableFacts;
        if (reply.Request is WriteRequest write)
        {
            Answer(write, reply.Error is not null || facts.Outcomes.GetValueOrDefault(NumberOf(write)) == write.Response);
            return;
        }
        var (read, committed) = (((ReadRequest)reply.Request).Response, new Account(facts.BalanceAt(facts.Committed.Count)));
        if (reply.Error is null && (read.Version != facts.Committed.Count || !committed.Equals(read.State)))
            throw new ViolationException("a read shows a state that is not durably committed");
    }

    private void Answer(WriteRequest request, bool isDurable)
    {
        ViolationException.ThrowUnless(isDurable, "a reply leaves before its record is durable");
        ViolationException.ThrowUnless(_unanswered.Remove(request), "a request gets two replies");
    }

    private static int NumberOf(WriteRequest request) => JournalFacts.NumberOf(request.Id);
}
