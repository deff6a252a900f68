using System.Reflection;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Transcripts;

/// <summary>Three partitions with their journals in memory, and the messages between them. Nothing happens by itself.</summary>
/// <param name="limits">The sizes to keep to.</param>
/// <param name="isOrdered">Whether the store keeps one order across ledgers.</param>
internal sealed class TranscriptBook(PartitionLimits limits, bool isOrdered)
{
    private const int Partitions = 3;
    private static readonly DateTime s_start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private readonly Epoch[] _ended = new Epoch[Partitions];
    private TranscriptOwner?[] _owners = new TranscriptOwner?[Partitions];
    private TranscriptOwner?[] _replaced = new TranscriptOwner?[Partitions];
    private List<string> _output = [];
    private TimeSpan _passed;

    public TranscriptBook()
        : this(new PartitionLimits(), false)
    {
    }

    public static BookModel Model { get; } = MakeModel();

    public PartitionMap Map { get; } = new(Partitions);

    public PartitionLimits Limits => limits;

    public MemoryCoordinator Coordinator { get; } = new();

    public MemoryLedgerStore Ledgers { get; } = new(isOrdered);

    /// <summary>Messages that have been sent and not delivered, oldest first.</summary>
    public List<Sent> OnTheWay { get; } = [];

    /// <summary>Messages that are held up until they are released.</summary>
    public List<Sent> Delayed { get; } = [];

    /// <summary>Gives what is delivered in place of a message that was sent.</summary>
    public Func<TransactionMessage, TransactionMessage> Carry { get; set; } = static message => message;

    /// <summary>What requests are called in the transcript.</summary>
    public Dictionary<Request, string> Names { get; } = [];

    public long Now => (s_start + _passed).Ticks;

    public IEnumerable<TranscriptOwner> Owners => _owners.OfType<TranscriptOwner>();

    public TranscriptOwner? OwnerOf(PartitionId partition) => _owners[partition.Value];

    /// <summary>The epoch of the last owner that has ended.</summary>
    public Epoch EndedEpochOf(PartitionId partition) => _ended[partition.Value];

    public TranscriptOwner OwnerOf(StreamId stream) => Running(Map.Of(stream));

    public TranscriptOwner Running(PartitionId partition) =>
        OwnerOf(partition) ?? throw new InvalidOperationException($"{TranscriptWords.Of(partition)} has no owner.");

    /// <summary>Adds a line to what the present command puts out.</summary>
    public void Write(string line) => _output.Add(line);

    /// <summary>What the present command has put out.</summary>
    public IReadOnlyList<string> Output => _output;

    public List<string> TakeOutput()
    {
        var output = _output;
        _output = [];
        return output;
    }

    public async Task StartAsync()
    {
        for (var i = 0; i < Partitions; i++)
            await TakeOverAsync(new PartitionId(i));
    }

    /// <summary>Runs a command with the owners that were replaced and do not know it.</summary>
    public async Task WithReplacedAsync(Func<Task> command)
    {
        var before = _output.Count;
        (_owners, _replaced) = (_replaced, _owners);
        await command();
        (_owners, _replaced) = (_replaced, _owners);
        for (var i = before; i < _output.Count; i++)
            _output[i] = $"old {_output[i]}";
    }

    /// <summary>Gives a partition a new owner, which takes its first turn. Nobody hears of it,
    /// not even the last owner if that still runs.</summary>
    public async Task TakeOverAsync(PartitionId partition)
    {
        var takeover = new JournalTakeover(Ledgers, Coordinator, new JournalIdentity(default, Partitions, partition), Scheduler.ThreadPool);
        var journal = await takeover.RunAsync(new Epoch(1), CancellationToken.None);
        var state = await new PartitionRecovery(1000, e => Write(e.Message)).RunAsync(journal.Reader, journal.RecoveredNext,
            CancellationToken.None);
        _replaced[partition.Value] = _owners[partition.Value];
        var owner = _owners[partition.Value] = new TranscriptOwner(this, partition, journal, state);
        await owner.TurnAsync(new OwnershipBegan());
    }

    /// <summary>A partition has no owner any more.</summary>
    public void Ended(TranscriptOwner owner) => (_owners[owner.Id.Value], _ended[owner.Id.Value]) = (null, owner.Epoch);

    /// <summary>Lets time pass, and gives each owner that waits for another a turn, as its timer does.</summary>
    public async Task TickAsync()
    {
        _passed += limits.ResendAfter;
        var before = _output.Count;
        foreach (var owner in Owners.Where(owner => owner.NeedsTicks).ToArray())
            await owner.TurnAsync(new Tick());
        if (_output.Count > before)
            _output.Insert(before, FormattableString.Invariant($"at {_passed.TotalSeconds} s:"));
    }

    public async Task DeliverAsync(Sent sent)
    {
        var message = Carry(sent.Input);
        if (OwnerOf(message.To) is { } owner)
            await owner.TurnAsync(message);
        else
            Write($"lost, as {TranscriptWords.Of(sent.To)} has no owner: {TranscriptWords.Of(sent)}");
    }

    private static BookModel MakeModel()
    {
        var builder = ModelFactory.NewBuilder();
        foreach (var handler in typeof(AccountHandlers).GetMethods(BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly))
            builder.AddHandler(handler);
        return builder.Build();
    }
}

/// <summary>A message on its way.</summary>
/// <param name="From">The sender.</param>
/// <param name="Input">The message.</param>
internal sealed record Sent(PartitionId From, TransactionMessage Input)
{
    public PartitionId To => Input.To;
}
