using System.Text.Json;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Embedded.Sqlite;

/// <summary>Options for read models in SQLite. They are copied when the store is created.</summary>
public sealed record SqliteProjectionOptions
{
    /// <summary>The database file; it and its folder are made when they do not exist. Required.</summary>
    public required string Path { get; init; }

    /// <summary>
    /// The JSON options for documents. Decimals are always exact. Default: System.Text.Json's defaults. Changing them may make existing
    /// documents unreadable, in which case the projection needs a new version.
    /// </summary>
    public JsonSerializerOptions Json { get; init; } = DocumentJson.Default;

    /// <summary>How long to wait for another process that writes to the file before a call fails. Default 5 s.</summary>
    public TimeSpan BusyTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum number of event batches that are committed in one SQLite transaction, across all projections and partitions. It must be
    /// at least 1. Default 64.
    /// </summary>
    public int MaxGroup { get; init; } = 64;

    /// <summary>The scheduler that runs continuations after a write. Default: the thread pool.</summary>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>Validates the options.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public void Validate()
    {
        Require(!string.IsNullOrWhiteSpace(Path), nameof(Path), "must name a file");
        Require(BusyTimeout >= TimeSpan.Zero && BusyTimeout <= TimeSpan.FromDays(1), nameof(BusyTimeout),
            "must be between zero and one day");
        Require(MaxGroup >= 1, nameof(MaxGroup), "must be at least 1");
    }

    private static void Require(bool holds, string option, string rule)
    {
        if (!holds)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{nameof(SqliteProjectionOptions)}.{option} {rule}.");
    }
}
