using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Journals.Ceilings;

/// <summary>One of several owners of a book, with only its clock, its takeovers and its promises.</summary>
internal sealed class CeilingProcess
{
    private const int Partitions = 4096;

    private readonly ILedgerStore _ledgers;
    private readonly ICoordinator _coordinator;
    private readonly ProcessCeilings _ceilings;

    public CeilingProcess(ILedgerStore ledgers, ICoordinator coordinator)
    {
        _ledgers = ledgers;
        _coordinator = coordinator;
        Clock = new SequenceClock(Time, isSole: false);
        _ceilings = new ProcessCeilings(Clock, Scheduler.ThreadPool);
    }

    public ManualTime Time { get; } = new();

    public SequenceClock Clock { get; }

    public async Task<Ownership> TakeOverAsync(int number)
    {
        var partition = new PartitionId(number);
        var identity = new JournalIdentity(Guid.Empty, Partitions, partition) { Level = BookLevels.Newest };
        var takeover = new JournalTakeover(_ledgers, _coordinator, identity, Scheduler.ThreadPool)
        {
            Ceilings = _ceilings.Records,
            Reserve = manifest => _ceilings.Reserve(partition, manifest),
        };
        var journal = await takeover.RunAsync(new Epoch(1), default);
        return new Ownership(this, partition, journal, new JournalCeiling(_ceilings, journal, partition, Scheduler.ThreadPool));
    }
}

/// <summary>An ownership that never hears of its successor, and so keeps promising for as long as it can.</summary>
internal sealed class Ownership(CeilingProcess process, PartitionId partition, Journal journal, JournalCeiling ceiling)
{
    public CeilingProcess Process => process;

    public PartitionId Partition => partition;

    public Journal Journal => journal;

    /// <summary>The number that its first entry gets.</summary>
    public SequenceNumber First { get; } = process.Clock.Next();

    /// <summary>The highest number that it has promised.</summary>
    public SequenceNumber Promised { get; private set; }

    public async Task PromiseAsync()
    {
        try
        {
            await ceiling.RaiseAsync(process.Clock.Now, () => true);
        }
        finally
        {
            Promised = SequenceNumber.Min(ceiling.Number, process.Clock.Now);
        }
    }
}
