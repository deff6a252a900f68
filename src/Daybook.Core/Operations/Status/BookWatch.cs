using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>How a book was at one moment, and what had changed since the look before.</summary>
/// <param name="At">The moment.</param>
/// <param name="Report">What was seen.</param>
/// <param name="Troubles">What made no progress, and why.</param>
/// <param name="Before">The look before; null for the first one, or when that was long ago.</param>
internal sealed record BookLook(
    DateTimeOffset At, BookReport Report, IReadOnlyDictionary<string, object> Troubles, BookLook? Before)
{
    public required PlacementRule Placement { get; init; }

    public required BookLoad Load { get; init; }

    /// <summary>What a number has grown by in a second; null when it is not known what it was.</summary>
    public double? PerSecond(Func<BookLook, long> grownSince) =>
        Before is { } before && At > before.At ? grownSince(before) / (At - before.At).TotalSeconds : null;

    /// <summary>What is wrong with a partition; null for nothing.</summary>
    public string? TroubleOf(PartitionStatus partition) =>
        Troubles.GetValueOrDefault($"partition {partition.Partition}") as string ?? (partition.OwnedBy is null ? partition.Error : null);

    /// <summary>How many records some partitions get in a second. One that has just got its owner does not count.</summary>
    public double? Recorded(IEnumerable<PartitionStatus> partitions) => PerSecond(before => partitions.Sum(
        now => now.Head is { } head && before.Report.Partitions[now.Partition.Value].Head is { } earlier
            ? Math.Max(0, head.Value - earlier.Value) : 0));
}

/// <summary>Looks at a book on demand. All readers share one look a second.</summary>
internal sealed class BookWatch(RunningBook book)
{
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(0.9);
    private static readonly TimeSpan s_old = TimeSpan.FromSeconds(30);

    /// <summary>A partition, or a projection on it, takes less than a microsecond. A large book is looked at less often, so that watching
    /// takes a hundredth of a core at most.</summary>
    private static readonly TimeSpan s_pauseForEach = TimeSpan.FromMicroseconds(100);

    private readonly AsyncLock _turn = new(Scheduler.ThreadPool);
    private readonly ProgressWatch _progress = new(book.Time);
    private readonly LoadWindow _load = new();
    private BookSurvey? _survey;
    private BookLook? _last;

    /// <summary>The newest look.</summary>
    /// <exception cref="DaybookException">The book is not open.</exception>
    public async Task<BookLook> LookAsync(CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        return _last is { } last && IsFresh(last) ? last : _last = await SurveyAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A look for an action, which must not rest on what was true a second ago.</summary>
    /// <exception cref="DaybookException">The book is not open.</exception>
    public async Task<BookLook> LookNowAsync(CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        return await SurveyAsync(cancellationToken).ConfigureAwait(false);
    }

    private bool IsFresh(BookLook look)
    {
        var age = book.Time.GetUtcNow() - look.At;
        return age < s_fresh || age < s_pauseForEach * (look.Report.Partitions.Count + look.Report.Projections.Count);
    }

    private async Task<BookLook> SurveyAsync(CancellationToken cancellationToken)
    {
        _survey ??= new BookSurvey((await book.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Partitions, book.Time);
        var report = await _survey.LookAsync(cancellationToken).ConfigureAwait(false);
        var troubles = _progress.Look(report.Partitions, report.Projections);
        if (book.Local is { Engine.Consumers.Subscriptions: var subscriptions } own)
        {
            await subscriptions.LookAsync(cancellationToken).ConfigureAwait(false);
            troubles = troubles.Concat(ProgressWatch.Look(own)).Concat(ProgressWatch.StuckJobs(own, critical: false))
                .Concat(ProgressWatch.LaggingSubscriptions(own)).ToDictionary();
        }
        var now = book.Time.GetUtcNow();
        return new BookLook(now, report, troubles, _last is { } last && now - last.At < s_old ? last with { Before = null } : null)
        {
            Placement = _survey.Placement,
            Load = _load.Look(now, report.Partitions),
        };
    }
}
