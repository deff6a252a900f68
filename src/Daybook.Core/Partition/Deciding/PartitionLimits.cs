using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>The sizes a partition keeps to; from <c>DaybookOptions</c>. Those that come from <see cref="PartitionShares"/> change while it
/// is owned.</summary>
internal sealed record PartitionLimits
{
    /// <summary>The size in bytes at which a batch is sealed immediately.</summary>
    public int BatchBytes { get; init; } = 512 * 1024;

    /// <summary>How many entries may be in flight before batches are left to grow.</summary>
    public int EntriesInFlight { get; init; } = 8;

    /// <summary>How many records an entry needs to leave while another is in flight, on a store without one order.</summary>
    public int LeastPipelinedRecords { get; init; } = 1;

    /// <summary>New commands wait while the entries in flight are larger than this.</summary>
    public long UnwrittenBytes { get; init; } = long.MaxValue;

    /// <inheritdoc cref="PartitionShares.LoadsAtOnce"/>
    public int LoadsAtOnce { get; init; } = 4096;

    /// <summary>The largest record.</summary>
    public int MaxRecordBytes { get; init; } = 1024 * 1024;

    /// <summary>Whether the branches of a transaction store how many events it has. Only outlets need that.</summary>
    public bool CountsEvents { get; init; }

    /// <summary>How many streams a transaction may have.</summary>
    public int MaxStreams { get; init; } = 100;

    /// <summary>A stream is contended when this many running transactions of one coordinator name it. Further ones are batched.</summary>
    public int BatchThreshold { get; init; } = 3;

    /// <summary>How many commands a batch of transactions may have.</summary>
    public int MaxBatchCommands { get; init; } = 256;

    /// <summary>How many streams a batch of several transactions may have.</summary>
    public int MaxBatchStreams { get; init; } = 512;

    /// <summary>The number of events of one stream after which a snapshot is written; 0 for never.</summary>
    public int SnapshotEvery { get; init; } = 200;

    /// <summary>How many states are kept in memory.</summary>
    public int CachedStates { get; init; } = 100_000;

    /// <inheritdoc cref="PartitionShares.CachedBytes"/>
    public long CachedBytes { get; init; } = long.MaxValue;

    /// <summary>How many more may be on probation (see <see cref="Log.StateCache"/>); none if the user has set their number.</summary>
    public int StatesOnProbation => CachedBytes == long.MaxValue ? 0
        : (int)Math.Min(DirtyHeads, Math.Min(CachedStates, CachedBytes / MemoryShares.BytesPerHead) / 3);

    /// <summary>How many changed heads are written to the index together.</summary>
    public int DirtyHeads { get; init; } = 32 * 1024;

    /// <summary>The number of records after which a recovery point is taken.</summary>
    public int RecoveryPointEvery { get; init; } = 500_000;

    /// <summary>A lower number for a recovery point without heads, which is much cheaper to write.</summary>
    public int SmallPointEvery { get; init; } = int.MaxValue;

    /// <summary>A book that is closed leaves fewer records than this to the next replay, which takes only milliseconds.</summary>
    public int LeastRecordsForClosingPoint { get; init; } = 100_000;

    /// <summary>For how long command ids are remembered.</summary>
    public TimeSpan CommandRetention { get; init; } = TimeSpan.FromHours(24);

    /// <inheritdoc cref="CommandIndex.MaxLag"/>
    public int MaxIndexLag { get; init; } = CommandIndex.MaxLag;

    /// <inheritdoc cref="AppendedCommands.BusyRate"/>
    public int BusyRate { get; init; } = AppendedCommands.BusyRate;

    /// <summary>The number of bytes after which the journal continues in a new ledger.</summary>
    public long LedgerBytes { get; init; } = 256L * 1024 * 1024;

    /// <inheritdoc cref="SummaryLimits"/>
    public SummaryLimits Summaries { get; init; } = new();

    /// <summary>How long a message to another partition may stay unanswered before it is sent again.</summary>
    public TimeSpan ResendAfter { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the caller of a command waits in a cluster.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long user code may take.</summary>
    public TimeSpan HandlerTimeout { get; init; } = TimeSpan.FromSeconds(5);
}
