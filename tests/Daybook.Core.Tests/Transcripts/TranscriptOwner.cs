using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Transcripts;

/// <summary>Drives the machine of one ownership. What it puts out is written down; entries, loads and rolls wait for a command.</summary>
internal sealed class TranscriptOwner
{
    private readonly TranscriptBook _book;
    private readonly Journal _journal;
    private readonly EventStreamReader _streams;
    private readonly PartitionContext _context;
    private readonly PartitionMachine _machine;
    private readonly PartitionOutput _output = new();
    private readonly Queue<StateLoad> _loads = [];
    private JournalOffset? _nextLedgerFrom;

    public TranscriptOwner(TranscriptBook book, PartitionId id, Journal journal, PartitionState state)
    {
        (_book, Id, _journal) = (book, id, journal);
        _streams = new EventStreamReader(id, journal.Reader);
        var ownership = new Ownership(id, book.Map, journal.Epoch, journal.Ledger, journal.RecoveredNext, _ => journal.OrdersAcrossLedgers);
        _context = new PartitionContext(ownership, state, TranscriptBook.Model, book.Limits, new HandlerWatch());
        _machine = new PartitionMachine(_context);
    }

    public PartitionId Id { get; }

    public Epoch Epoch => _journal.Epoch;

    /// <summary>Entries handed to the ledger and not yet durable, oldest first.</summary>
    public Queue<byte[]> InFlight { get; } = [];

    /// <summary>True while the machine waits for a state or for the next ledger.</summary>
    public bool IsAwaitingDriver => _loads.Count > 0 || _nextLedgerFrom is not null;

    public bool NeedsTicks => _machine.NeedsTicks;

    public long InDoubtSince => _machine.InDoubtSince;

    /// <summary>One turn of the machine, and what its driver does after it.</summary>
    public async Task TurnAsync(params PartitionInput[] inputs)
    {
        _machine.BeginTurn(_book.Now, TimeSpan.FromTicks(_book.Now), _output);
        foreach (var input in inputs)
        {
            _machine.Step(input, _output);
            await CarryOutAsync();
        }
        _machine.EndTurn(_output);
        await CarryOutAsync();
        foreach (var message in _output.Messages)
        {
            var sent = new Sent(Id, message);
            _book.OnTheWay.Add(sent);
            _book.Write(TranscriptWords.Of(sent));
        }
        _output.Messages.Clear();
    }

    /// <summary>The ledger acknowledges the oldest entries, or refuses them because another owner has sealed it.</summary>
    public async Task FlushAsync(int entries)
    {
        var durable = new List<PartitionInput>();
        for (; entries > 0; entries--)
        {
            try
            {
                await _journal.AppendAsync(InFlight.Dequeue());
                durable.Add(new EntryDurable());
            }
            catch (DaybookException e)
            {
                await StopAsync(e);
                return;
            }
        }
        await TurnAsync([.. durable]);
    }

    /// <summary>Its process is gone. What was in flight reached the ledger or did not.</summary>
    public async Task VanishAsync(bool keepsInFlight)
    {
        while (keepsInFlight && InFlight.TryDequeue(out var entry))
            await _journal.AppendAsync(entry);
        _book.Ended(this);
    }

    /// <summary>The ledger reports a failure for the oldest entry in flight, though all may have reached it.</summary>
    public async Task FailAsync(bool keepsInFlight)
    {
        await VanishAsync(keepsInFlight);
        await StopAsync(new DaybookException(ErrorCode.StoreFailed, "The store failed."));
    }

    /// <summary>Finishes what the machine asked its driver for: states and the next ledger.</summary>
    public async Task LoadAsync(bool isFirstLost = false)
    {
        if (isFirstLost)
            await TurnAsync(new StateLoaded(
                _loads.Peek().Head, _loads.Dequeue().Model, null, new DaybookException(ErrorCode.StoreFailed, "The store failed.")));
        while (_loads.TryDequeue(out var load))
        {
            var state = await _streams.FoldAsync(load.Head.Name, load.Known.View, load.Model!, load.Known.Version, default);
            await TurnAsync(new StateLoaded(load.Head, load.Model, state, null));
        }
        if (_nextLedgerFrom is not { } next)
            return;
        _nextLedgerFrom = null;
        await _journal.RollAsync(next, CancellationToken.None);
        await TurnAsync(new LedgerChanged(_journal.Ledger));
    }

    /// <summary>Another owner seals the ledger.</summary>
    public async Task FenceAsync() => await _book.Ledgers.RecoverAsync(_journal.Ledger);

    /// <summary>The accounts of the partition, and what is not finished; to be asked when nothing is in flight.</summary>
    public async Task<string> StatusAsync()
    {
        var words = new List<string>();
        foreach (var head in _context.State.Streams.All.OrderBy(head => head.Name, StringComparer.Ordinal))
        {
            var view = new StreamView(head.Version, head.Last, head.Snapshot, head.SnapshotVersion, null);
            var state = await _streams.FoldAsync(head.Name, view, TranscriptBook.Model.Aggregate(typeof(Account)), head.Version,
                CancellationToken.None);
            words.Add($"{TranscriptWords.Of(head.Name)}={TranscriptWords.BalanceOf(state)}{(head.IsLocked ? " (locked)" : "")}");
        }
        words.AddRange(_context.State.Prepared.Keys.Select(id => $"prepared {id}"));
        words.AddRange(_context.State.Decided.Keys.Select(id => $"decided {id}"));
        return string.Join(", ", words);
    }

    private async Task StopAsync(DaybookException why)
    {
        _book.Write($"{TranscriptWords.Of(Id)} stops: {why.Code}");
        _book.Ended(this);
        _output.Messages.Clear();
        _machine.Abandon(why, _output);
        await CarryOutAsync();
    }

    /// <summary>Carries out all but the messages.</summary>
    private async Task CarryOutAsync()
    {
        foreach (var batch in _output.Entries)
        {
            InFlight.Enqueue(batch.Entry.Bytes.ToArray());
            _book.Write($"{TranscriptWords.Of(Id)} writes {batch.Entry.First}: {TranscriptWords.Of(batch.Entry.Bytes)}");
        }
        _output.Entries.Clear();
        if (_output.Head is { } head)
            _book.Write($"{TranscriptWords.Of(Id)} is durable to {head}");
        _output.Head = null;
        foreach (var reply in _output.Replies)
            _book.Write($"{_book.Names[reply.Request]}: {TranscriptWords.Answer(TranscriptWords.AnswerOf(reply))}" +
                (reply.IsFromMemory ? ", from memory" : ""));
        _output.Replies.Clear();
        foreach (var lookup in _output.Lookups)
        {
            var (outcome, header) = await new RecordReader(_journal.Reader).ReadCommandAsync(Id, lookup.Record, CancellationToken.None);
            var isAnother = lookup.Request is WriteRequest retry && CommandFingerprint.Differ(header.Fingerprint, retry.Fingerprint);
            var answer = isAnother ? "refused, since another command has the id" : TranscriptWords.Answer(outcome);
            _book.Write($"{_book.Names[lookup.Request]}: {answer}, from its record");
        }
        _output.Lookups.Clear();
        foreach (var load in _output.Loads)
        {
            _loads.Enqueue(load);
            _book.Write($"{TranscriptWords.Of(Id)} loads {TranscriptWords.Of(load.Head.Name)}@{load.Known.Version}");
        }
        _output.Loads.Clear();
        if (_output.NextLedgerFrom is { } next)
            _book.Write($"{TranscriptWords.Of(Id)} wants a new ledger from {next}");
        _nextLedgerFrom = _output.NextLedgerFrom ?? _nextLedgerFrom;
        _output.NextLedgerFrom = null;
    }
}
