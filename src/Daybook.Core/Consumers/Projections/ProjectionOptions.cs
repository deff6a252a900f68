namespace Daybook.Projections;

/// <summary>How projections are run, set by <see cref="DaybookBuilder.ConfigureProjections"/>. Copied when a host is made.</summary>
public sealed record ProjectionOptions
{
    /// <summary>
    /// The approximate number of event log records that a projection applies in one database transaction; at least 1. Default 8,192.
    /// </summary>
    public int BatchRecords { get; init; } = 8192;

    /// <summary>
    /// The approximate number of records per transaction while a projection is at least that far behind. Larger batches write each document
    /// less often, but shrink to fit the memory budget. It must be at least 1, and <see cref="BatchRecords"/> applies if that is larger.
    /// A document projection that merges several partitions takes up to 4 times as many. Default 32,768.
    /// </summary>
    public int CatchUpRecords { get; init; } = 32_768;

    /// <summary>How often read models in SQLite and PostgreSQL are written under load. A lone event, or one that somebody waits for, is
    /// written at once. From 0, which gives each batch its own transaction, to 1 h. Default 100 ms.</summary>
    public TimeSpan WriteInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The pause after the first failed attempt; doubles with each further one. Default 100 ms.</summary>
    public TimeSpan FirstRetryDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest pause between two attempts. Default 30 s.</summary>
    public TimeSpan MaxRetryDelay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The maximum number of consecutive attempts after an unclassified error, before the projection is parked. It must be at least 1.
    /// Default 10, about 45 s.
    /// </summary>
    public int AttemptsBeforeParking { get; init; } = 10;

    /// <summary>
    /// The number of automatic retries after a failure has parked (stopped) a projection, a reaction or publishing to a broker. Retries
    /// stay within the limits of a reaction's <c>RetryPolicy</c>, and an event that crashed the process is not retried. From 0 to 100.
    /// Default 0.
    /// </summary>
    public int RetriesAfterParking { get; init; }

    /// <summary>The delay before the first of the <see cref="RetriesAfterParking"/>. Each further one is four times as long, up to a day.
    /// From 2 ms to a day. Default 60 s.</summary>
    public TimeSpan FirstParkedDelay { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a projection may be starting or retrying before it counts as overdue, and fails the <c>progress</c> health check. If it is
    /// longer than a minute, it is also how long one call may take before its background job is reported as stuck. Default 30 s.
    /// </summary>
    public TimeSpan OverdueAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a query waits for a read model that has not caught up, before it fails with <c>Unavailable</c>. Up to an hour.
    /// Default 5 s.</summary>
    public TimeSpan ReadModelWait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the reply to an accepted command waits for read models, before it reports them as behind. From 1 ms to an hour.
    /// Default 5 s.</summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// During a deployment, how long a new replica or silo may fail the <c>ready</c> health check while it builds its read models and the
    /// old release still runs. It stops waiting earlier if a projection parks (stops after a failure), or there is no progress for
    /// <see cref="OverdueAfter"/>. With <c>Timeout.InfiniteTimeSpan</c> it never stops waiting, and with zero it does not wait. Default 600
    /// s.
    /// </summary>
    public TimeSpan MaxReadinessDelay { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The maximum number of dead letters (failed events that were set aside) per reaction or named subscription. A large event counts as
    /// one dead letter per 16 KiB. At the limit, a reaction parks (waits for an operator). From 1 to 10,000. Default 1,000.
    /// </summary>
    public int MaxDeadLetters { get; init; } = 1000;

    /// <summary>
    /// How long a dead letter is kept after its replay, so that restoring the book to an earlier time can bring it back. It is removed
    /// sooner if new dead letters need the space. Default 7 d.
    /// </summary>
    public TimeSpan ReplayedLetterRetention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>Validates the options.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message names the option.</exception>
    public void Validate()
    {
        Require(BatchRecords >= 1, nameof(BatchRecords), "must be at least 1");
        Require(CatchUpRecords >= 1, nameof(CatchUpRecords), "must be at least 1");
        Require(WriteInterval >= TimeSpan.Zero && WriteInterval <= TimeSpan.FromHours(1), nameof(WriteInterval), "must be from 0 to 1 h");
        Require(FirstRetryDelay > TimeSpan.Zero, nameof(FirstRetryDelay), "must be greater than zero");
        Require(MaxRetryDelay >= FirstRetryDelay, nameof(MaxRetryDelay), $"must not be shorter than {nameof(FirstRetryDelay)}");
        Require(AttemptsBeforeParking >= 1, nameof(AttemptsBeforeParking), "must be at least 1");
        Require(RetriesAfterParking is >= 0 and <= 100, nameof(RetriesAfterParking), "must be from 0 to 100");
        Require(FirstParkedDelay >= TimeSpan.FromMilliseconds(2) && FirstParkedDelay <= TimeSpan.FromDays(1), nameof(FirstParkedDelay),
            "must be from 2 ms to a day");
        Require(OverdueAfter > TimeSpan.Zero, nameof(OverdueAfter), "must be greater than zero");
        Require(ReadModelWait >= TimeSpan.Zero && ReadModelWait <= TimeSpan.FromHours(1), nameof(ReadModelWait),
            "must be from zero to an hour");
        Require(ReplyTimeout >= TimeSpan.FromMilliseconds(1) && ReplyTimeout <= TimeSpan.FromHours(1), nameof(ReplyTimeout),
            "must be from 1 ms to an hour");
        Require(MaxReadinessDelay >= TimeSpan.Zero || MaxReadinessDelay == Timeout.InfiniteTimeSpan, nameof(MaxReadinessDelay),
            "must not be negative, except for Timeout.InfiniteTimeSpan");
        Require(MaxDeadLetters is >= 1 and <= 10_000, nameof(MaxDeadLetters), "must be from 1 to 10,000");
        Require(ReplayedLetterRetention >= TimeSpan.Zero, nameof(ReplayedLetterRetention), "must not be negative");
    }

    internal int RecordsOf(long behind) => behind >= CatchUpRecords ? Math.Max(BatchRecords, CatchUpRecords) : BatchRecords;

    private static void Require(bool holds, string option, string rule)
    {
        if (!holds)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{nameof(ProjectionOptions)}.{option} {rule}.");
    }
}
