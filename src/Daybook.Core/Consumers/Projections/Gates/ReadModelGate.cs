using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Keeps readers from a read model that is empty, partial, or behind what another version has shown. A read waits for a few seconds, and
/// then fails as transient. A good verdict holds for a second, unless another version is running. Safe for many threads.
/// </summary>
internal sealed class ReadModelGate
{
    private static readonly TimeSpan s_trusted = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_trustedWhileRenewed = TimeSpan.FromSeconds(3); // so that readers do not queue behind the renewal
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(100));
    private static readonly VersionLag s_unnoticed = new(LagKind.Trailing, default, "has just started.", null);

    private readonly ProjectionHost _host;
    private readonly ReadModelSite _site;
    private readonly ReadModelJudge _judge;
    private readonly Announcement _announcement;
    private readonly TimeSpan _patience;
    private readonly TimeProvider _time;
    private readonly IVersionedSink? _sink;
    private long _passedAt;
    private long _passedIn;
    private volatile bool _isTrusted;
    private volatile bool _hasPassed;
    private volatile bool _hasTimedOut;

    public ReadModelGate(ProjectionId projection, IProjectionSink sink, ProjectionHost host, ReadModelSite site)
    {
        (Projection, _host, _site, _patience, _time) = (projection, host, site, host.Context.Options.ReadModelWait, host.Context.Time);
        _sink = sink as IVersionedSink;
        Sampler = _sink is null ? null : new VersionSampler(_sink, projection, host.Context.Scheduler, _time);
        IsShared = sink is IVersionedSink and ISupervisedSink;
        _judge = new ReadModelJudge(projection, site, IsShared);
        _announcement = new Announcement(s_trusted, _time);
        Current = new CurrentGate(this, host, site);
    }

    public ProjectionId Projection { get; }

    /// <summary>The same gate for reads that must also be current.</summary>
    public CurrentGate Current { get; }

    /// <summary>Null for a sink that reports no checkpoints.</summary>
    public VersionSampler? Sampler { get; }

    /// <summary>Whether all processes of the book use the same sink, so that any of them can fill the read model.</summary>
    public bool IsShared { get; }

    /// <summary>Whether its documents are the states of aggregates.</summary>
    public bool IsOfStates => _host.Context.Audiences.GetValueOrDefault(Projection.Name)?.States is not null;

    /// <inheritdoc cref="IVersionedSink.Layout"/>
    public long Layout => _sink?.Layout ?? 0;

    private MissedRemoval? Missed => _host.Context.Missed.TryGetValue(Projection.Name, out var missed) ? missed : null;

    private bool IsTrusted => _isTrusted && Layout == Interlocked.Read(ref _passedIn) && (Sampler is null
        || _time.GetElapsedTime(Interlocked.Read(ref _passedAt)) < (Sampler.IsBusy ? s_trustedWhileRenewed : s_trusted));

    /// <summary>Returns when the read model may be read.</summary>
    /// <param name="isStale">Whether the reader accepts a read model that was complete once, and is catching up.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: it has not caught up.</exception>
    public ValueTask PassAsync(bool isStale, CancellationToken cancellationToken) =>
        _site.ConfirmBook is { } confirm ? PassInClientAsync(confirm(cancellationToken), isStale, cancellationToken)
        : IsTrusted || RunnerJob.IsInside(Projection.Name) ? RequireRefoldedAsync(cancellationToken)
        : PassWhenCaughtUpAsync(isStale, cancellationToken);

    /// <summary>Returns when it is not known to have missed a removal. It waits for a refold that nothing is in the way of.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: it may have removed data.</exception>
    public async ValueTask RequireRefoldedAsync(CancellationToken cancellationToken)
    {
        long? began = null;
        for (var attempt = 1; Missed is { } missed; attempt++)
        {
            began ??= _time.GetTimestamp();
            if (missed.Obstacle is not null || _time.GetElapsedTime(began.Value) >= _patience)
                throw new DaybookException(ErrorCode.Unavailable, missed.Describe(Projection));
            var scheduler = _host.Context.Scheduler;
            await scheduler.DelayAsync(s_pauses.After(attempt), scheduler.RunningClock(_time), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The error for a client whose read model was built from another book; null if it was not.</summary>
    public DaybookException? MismatchIn(VersionSurvey survey, Guid book) => survey.BookOtherThan(book) is not { } other ? null
        : new DaybookException(ErrorCode.OtherBook,
            $"The read model of projection {Projection} was built from book {other}, but the silos have book {book}. Give this client " +
            "the database and schema that the silos use now. If it has those, rebuild the read model.");

    /// <summary>Why the version has not caught up as far as all processes can tell, whatever its readers see meanwhile.</summary>
    public VersionLag? LagIn(VersionSurvey survey)
    {
        _announcement.Observe(survey);
        return _judge.LagOf([], survey, survey, isFirst: true) is { Kind: not LagKind.Trailing } lag ? lag : null;
    }

    /// <summary>A missed removal is found at the first claim, which may come during the wait.</summary>
    private async ValueTask PassWhenCaughtUpAsync(bool isStale, CancellationToken cancellationToken)
    {
        await RequireRefoldedAsync(cancellationToken).ConfigureAwait(false);
        await WaitAsync(null, isStale, cancellationToken).ConfigureAwait(false);
        await RequireRefoldedAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask PassInClientAsync(ValueTask<Guid> confirming, bool isStale, CancellationToken cancellationToken)
    {
        var book = await confirming.ConfigureAwait(false);
        if (!IsTrusted)
            await WaitAsync(book, isStale, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask WaitAsync(Guid? book, bool isStale, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(_patience, _time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        if (IsShared && !_hasPassed && _site.Vacancies is { } vacancies)
            await vacancies.TriedAsync(waiting.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        VersionSurvey? first = null;
        for (var attempt = 1; ; attempt++)
        {
            var attachments = _host.Attachments;
            (var lag, first) = await JudgeAsync(book, first, late.IsCancellationRequested, cancellationToken).ConfigureAwait(false);
            if (lag is null || (isStale && lag.WasComplete))
                return;
            if (lag == s_unnoticed)
            {
                await _host.Context.Scheduler.DelayAsync(s_pauses.After(attempt), _time, cancellationToken).ConfigureAwait(false);
                continue;
            }
            _site.Vacancies?.RequestLook();
            _hasTimedOut |= late.IsCancellationRequested;
            // During a long build, requests would pile up if each of them waited.
            if (late.IsCancellationRequested || lag.Kind >= LagKind.Parked || (_hasTimedOut && lag.Kind == LagKind.Filling))
                throw Refusal(lag);
            await PauseAsync(lag, attempt, attachments, waiting.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async ValueTask<(VersionLag? Lag, VersionSurvey? First)> JudgeAsync(
        Guid? book, VersionSurvey? first, bool isLate, CancellationToken cancellationToken)
    {
        var (began, layout, runs) = (_time.GetTimestamp(), Layout, _host.RunsOf(Projection.Name));
        if (_host.IsStopped || runs.Values.Any(run => run.Code == ErrorCode.OtherBook))
            return default; // neither will ever catch up, and both are reported elsewhere
        if (Sampler is null)
            return (_judge.LagOf(runs) ?? (runs.Count > 0 ? Pass(began, layout, isLasting: true) : null), null);
        if (await TrySurveyAsync(Sampler, cancellationToken).ConfigureAwait(false) is not { } now)
            return default;
        if (book is { } confirmed && MismatchIn(now, confirmed) is { } mismatch)
        {
            _isTrusted = false;
            throw mismatch;
        }
        var lag = now.IsBorrowing ? _judge.BorrowedLagOf(now) : _judge.LagOf(runs, now, first ?? now, isFirst: !_hasPassed);
        _announcement.Observe(now);
        if (lag is null && !_hasPassed && !isLate && IsUnnoticed(now))
            return (s_unnoticed, null);
        _isTrusted &= lag is null;
        return (lag ?? Pass(began, layout, isLasting: now is { HasRival: false, IsBorrowing: false }), first ?? now);
    }

    /// <summary>The view of a version that was replaced fails until the sink lists its runner.</summary>
    private bool IsUnnoticed(VersionSurvey now) => now is { IsBorrowing: false, HasRival: true }
        ? !_announcement.IsNoticed
        : now is { ShownInstead: [_, ..], IsAnnounced: false };

    /// <summary>Null if the sink fails. The read then reports that itself, if the failure concerns the documents too.</summary>
    private async ValueTask<VersionSurvey?> TrySurveyAsync(VersionSampler sampler, CancellationToken cancellationToken)
    {
        try
        {
            return await sampler.NowAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (_hasPassed && !e.IsTransient)
        {
            return null;
        }
    }

    private VersionLag? Pass(long judgedAt, long layout, bool isLasting)
    {
        Interlocked.Exchange(ref _passedIn, layout);
        Interlocked.Exchange(ref _passedAt, judgedAt);
        (_isTrusted, _hasPassed, _hasTimedOut) = (isLasting, true, false);
        return null;
    }

    /// <summary>A runner in this process tells when it is there. Progress in other processes is polled. Their runners delay the
    /// checkpoint of records that they ignore, unless somebody waits for it.</summary>
    private async Task PauseAsync(VersionLag lag, int attempt, long attachments, CancellationToken cancellationToken)
    {
        using var over = new CancellationTokenSource(s_pauses.After(attempt), _host.Context.Scheduler.RunningClock(_time));
        using var pausing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, over.Token);
        try
        {
            if (lag is { IsLocal: true, Awaited: { } awaited })
            {
                await _host.WaitForAsync(Projection.Name, new(lag.Partition, awaited.Plus(-1)), pausing.Token).ConfigureAwait(false);
                return;
            }
            if (lag is { Kind: LagKind.Trailing, Awaited: { } needed } && attempt > 1)
                await _site.WaitAtOwner(Projection.Name, new(lag.Partition, needed.Plus(-1)), pausing.Token).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code != ErrorCode.PoisonEvent || !lag.IsLocal)
        {
            // The runner has ended, and the next owner will start another. Another process may also have another version.
        }
        await _host.AttachedAfterAsync(attachments, pausing.Token).ConfigureAwait(false);
    }

    private DaybookException Refusal(VersionLag lag) => new(ErrorCode.Unavailable,
        $"The read model of projection {Projection} cannot be read yet, because it {lag.Reason}" + lag.Kind switch
        {
            LagKind.Parked => " Fix the cause and retry the projection, or skip the event.",
            LagKind.Paused => "", // the reason has the remedy
            _ => " Try again later.",
        });
}
