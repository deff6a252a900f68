using Daybook.Core.Log;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Logs the progress of a partition's takeovers, and keeps the opener of the book waiting while they advance.</summary>
internal sealed class ReplayProgress(PartitionId partition, PartitionServices services)
{
    /// <summary>A replay that fails again and again reads entries too, but gets nowhere.</summary>
    private const int MostAttempts = 3;

    private int _attempts;

    /// <summary>Follows what a takeover reads, until <see cref="JournalReader.EntryRead"/> is reset.</summary>
    public void Follow(JournalReader journal, ILogger logger)
    {
        var meter = new ProgressMeter(logger, services.Time, $"The replay of partition {partition}", "entries");
        var isAwaited = ++_attempts <= MostAttempts;
        journal.EntryRead = () =>
        {
            meter.Add();
            if (isAwaited)
                services.Readiness.NoteReplayed(services.Time.GetTimestamp());
        };
    }
}
