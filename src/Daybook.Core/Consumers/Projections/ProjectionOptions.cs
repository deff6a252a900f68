namespace Daybook.Projections;

/// <summary>Batch sizes, retries and timeouts for projections. Set them with <see cref="DaybookBuilder.ConfigureProjections"/>.</summary>
/// <remarks>They are copied when the projection host is created.</remarks>
public sealed record ProjectionOptions
{
    /// <summary>
    /// A projection's approximate batch size, in log records (one or a few per command); at least 1. Default 8,192.
    /// </summary>
    public int BatchRecords { get; init; } = 8192;

    /// <summary>
    /// A larger batch size that replaces <see cref="BatchRecords"/> while a projection is at least this many event log writes behind; at
    /// least 1. Batches shrink to fit in memory. Default 32,768.
    /// </summary>
    /// <remarks>
    /// <see cref="BatchRecords"/> applies if it is larger. Larger batches write each document less often. A document projection that merges
    /// partitions uses batches up to 4 times this size.
    /// </remarks>
    public int CatchUpRecords { get; init; } = 32_768;

    /// <summary>
    /// How often read models in SQLite and PostgreSQL are written under load, from 0 (one transaction per batch) to 1 h. An event is
    /// written at once if it arrives alone or a caller is waiting for it. Default 100 ms.
    /// </summary>
    public TimeSpan WriteInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The delay before a failed projection's first retry; it doubles after each failure. Default 100 ms.</summary>
    public TimeSpan FirstRetryDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum delay between retries of a failed projection. Default 30 s.</summary>
    public TimeSpan MaxRetryDelay { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How many times in a row a projection may fail with an unrecognized error before it stops until resumed; at least 1. Default 10,
    /// about 45 s.
    /// </summary>
    public int AttemptsBeforeParking { get; init; } = 10;

    /// <summary>
    /// How many times a projection, reaction or message publisher that a failure has stopped is resumed automatically. From 0 to 100.
    /// Default 0.
    /// </summary>
    /// <remarks>
    /// Retries stay within the limits of a reaction's <c>RetryPolicy</c>. An event that crashed the process is not retried.
    /// </remarks>
    public int RetriesAfterParking { get; init; }

    /// <summary>
    /// The delay before a stopped projection is first resumed, if <see cref="RetriesAfterParking"/> is set. Each later delay is four times
    /// as long, up to a day. From 2 ms to a day. Default 60 s.
    /// </summary>
    public TimeSpan FirstParkedDelay { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// How long a projection may spend starting or retrying before the <c>progress</c> health check fails. A single call is reported as
    /// stuck after this time or one minute, whichever is longer. Default 30 s.
    /// </summary>
    public TimeSpan OverdueAfter { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long a query waits for a read model that is still being built, before it fails with <c>Unavailable</c>. Up to an hour.
    /// Default 5 s.</summary>
    public TimeSpan ReadModelWait { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a command's reply waits for read models to include its events, before it reports them as behind. From 1 ms to an hour.
    /// Default 5 s.
    /// </summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The longest time that a newly deployed process reports not ready while it builds its read models, so that the old release keeps
    /// serving. Zero disables the wait; <c>Timeout.InfiniteTimeSpan</c> never gives up. Default 600 s.
    /// </summary>
    /// <remarks>
    /// This affects the <c>ready</c> health check. A finite wait ends early if a failure stops a projection, or nothing progresses for
    /// <see cref="OverdueAfter"/>.
    /// </remarks>
    public TimeSpan MaxReadinessDelay { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How many failed events (dead letters) each reaction or named subscription can set aside. A large event counts once per 16 KiB. At
    /// the limit, a reaction stops until resumed. From 1 to 10,000. Default 1,000.
    /// </summary>
    public int MaxDeadLetters { get; init; } = 1000;

    /// <summary>
    /// How long a failed event (dead letter) is kept after it is retried, in case the book is restored to before the retry. New dead
    /// letters can evict it sooner. Default 7 d.
    /// </summary>
    public TimeSpan ReplayedLetterRetention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>How many watchers of live results a process takes; at least 1. Further ones fail with <c>Overloaded</c>. Default 10,000.
    /// </summary>
    public int MaxWatchers { get; init; } = 10_000;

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
        Require(MaxWatchers >= 1, nameof(MaxWatchers), "must be at least 1");
        Require(ReplayedLetterRetention >= TimeSpan.Zero, nameof(ReplayedLetterRetention), "must not be negative");
    }

    internal int RecordsOf(long behind) => behind >= CatchUpRecords ? Math.Max(BatchRecords, CatchUpRecords) : BatchRecords;

    private static void Require(bool holds, string option, string rule)
    {
        if (!holds)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{nameof(ProjectionOptions)}.{option} {rule}.");
    }
}
