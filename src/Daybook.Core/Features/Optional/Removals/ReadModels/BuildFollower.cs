using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Makes the current build of one projection follow the removals. In each <see cref="RefoldRound"/> it looks at the build, begins a refold
/// if one is due, and finishes it after the shared scan. A failure affects only this build. Not thread-safe.
/// </summary>
internal sealed class BuildFollower(HostedBuild build, RemovalRegister register, TimeProvider time)
{
    /// <summary>So many transient failures in a row are reported.</summary>
    private const int FailuresUntilReported = 4;

    private static readonly Backoff s_retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5));

    private readonly BuildReach _reach = new(build);
    private bool _hasLooked;
    private IScanRefold? _scanned;
    private long _mostBytes;
    private bool _usesFallback;
    private int _failures;
    private long? _failedAt;
    private volatile string? _obstacle;

    public HostedBuild Build => build;

    public RemovalImpact Impact { get; private set; } = null!;

    /// <summary>The number of the last removal that needs a refold of this projection.</summary>
    public long Needed { get; private set; }

    /// <summary>The removals up to this number need no refold any more.</summary>
    public long Followed { get; private set; }

    public bool IsStale => Followed < Needed;

    /// <summary>Whether it may yet be refolded without an operator.</summary>
    public bool IsWorking => IsStale && (_obstacle is null || _failures > 0 || (_reach.Halt is not null && Pause is null));

    /// <summary>Whether the last round has changed what its sink stores, or has seen it changed.</summary>
    public bool HasChanged { get; private set; }

    /// <summary>Why it applies no events; null if it does.</summary>
    public string? Halt => _reach.Halt is { } halt ? RefoldErrors.Halted(Id, halt) : null;

    /// <summary>Set while it waits for a scan.</summary>
    public BuildReplay? Replay { get; private set; }

    private ProjectionId Id => build.Writer.Projection;

    private IRefoldWriter Writer => (IRefoldWriter)build.Writer;

    private string? Pause => build.Context.Book?.Pauses.WhyPaused(build.Name);

    private IEnumerable<string> Changes =>
        register.Numbers.Changed.Where(each => each.Value > Followed && Impact.NeedsRefold(each.Key)).Select(each => each.Key);

    /// <summary>A scan that has failed for good is not repeated at every round.</summary>
    private bool IsResting => _failedAt is { } failed && time.GetElapsedTime(failed) < s_retries.After(_failures);

    /// <returns>Null if the order needs nothing more of this build.</returns>
    public ReadModelFinding? FindingFor(FollowedOrder order)
    {
        if (order.Changes.Any(Impact.NeedsRefold))
            return Followed >= order.Number ? null : ReadModelFinding.Of(_obstacle);
        return _reach.Passed >= order.Number || !order.Changes.Any(Impact.IsAffectedBy) ? null
            : ReadModelFinding.Of(Halt ?? (_failures > 0 ? _obstacle : null));
    }

    /// <summary>Finds out whether the build is stale, and lets it pass the removals.</summary>
    public Task LookAsync(RefoldRound round, CancellationToken cancellationToken) => TryAsync(
        async () =>
        {
            HasChanged = false;
            Replay = null;
            _hasLooked = false;
            Impact = new(EventAudience.In(build.Context, build.Name), round.Model);
            Needed = Impact.LastIn(register.Numbers);
            var progress = Needed > 0 && build.Writer is IRefoldWriter writer
                ? await round.WithinPatienceAsync(writer.ReadProgressAsync, cancellationToken).ConfigureAwait(false)
                : null;
            var followed = register.FollowedBy(Id, build.Writer.Build, progress?.LastRemoval ?? 0);
            Followed = followed >= Needed ? register.Numbers.Last : followed;
            var passed = _reach.Passed;
            if (IsStale || round.HasOrders)
                await _reach.TryAsync(register.Numbers.Last, round.PartitionsOf(build), cancellationToken).ConfigureAwait(false);
            HasChanged = _reach.Passed > passed;
            _hasLooked = true;
            if (!IsStale)
                Succeed();
        },
        cancellationToken);

    /// <summary>Refolds a stale build, or sets the <see cref="Replay"/> for that.</summary>
    public Task BeginAsync(RefoldRound round, JournalGaps gaps, long mostBytes, CancellationToken cancellationToken) => TryAsync(
        async () =>
        {
            _mostBytes = mostBytes;
            if (!_hasLooked || !IsStale || IsResting)
                return;
            if (build.Writer is not IRefoldWriter)
                Block(RefoldErrors.NoRefoldWriter(Id, Changes));
            else if (Pause is { } pause)
                Block(RefoldErrors.Halted(Id, pause));
            else if (_reach.Passed < register.Numbers.Last && !_reach.IsParked)
                Block(Halt);
            else
                await RefoldAsync(round, gaps, cancellationToken).ConfigureAwait(false);
        },
        cancellationToken);

    /// <summary>Stores what the scan has folded. It sets another <see cref="Replay"/> if that was only a range of documents.</summary>
    public Task FinishAsync(RefoldRound round, JournalGaps afterScan, CancellationToken cancellationToken) => TryAsync(
        async () =>
        {
            var replay = Replay!;
            var scanned = _scanned!;
            Replay = null;
            if (replay.Failure is { } failure)
                throw failure;
            if (await FallsBackAsync(scanned, replay, afterScan, cancellationToken).ConfigureAwait(false))
                return;
            await RequireEventsAsync(replay, afterScan, cancellationToken).ConfigureAwait(false);
            // The shared scan may have taken long, and the build must wait only for the last few events.
            await ContinueAsync(await Writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false), isLast: false)
                .ConfigureAwait(false);
            // The remaining events may have other keys. For later events, the build has recorded that itself.
            if (scanned is IOriginFold { NewOrigins: { Count: > 0 } origins })
                await ((IOriginWriter)Writer).AddOriginsAsync(origins, cancellationToken).ConfigureAwait(false);
            await scanned.ReplaceAsync(progress => ContinueAsync(progress, isLast: true), cancellationToken).ConfigureAwait(false);
            HasChanged = true;
            if (!scanned.HasMore)
                await SaveAsync(cancellationToken).ConfigureAwait(false);
            else if (scanned is IDocumentRefold)
                BeginScan(scanned, replay.Progress, isFirst: false, cancellationToken);
            else
                _usesFallback = true;

            ValueTask ContinueAsync(ReadModelProgress progress, bool isLast)
            {
                replay.Extend(progress);
                return ReadAsync(round, replay, isLast, cancellationToken);
            }
        },
        cancellationToken);

    /// <summary>Releases what a scan has left, and tells readers what keeps the build from following a removal that it has missed.
    /// </summary>
    public void EndRound()
    {
        Replay = null;
        DropScanned();
        if (build.Context.Missed.TryGetValue(build.Name, out var missed))
            build.Context.Missed[build.Name] = missed with { Obstacle = _obstacle };
    }

    /// <summary>Any thread may call it.</summary>
    public void FailReadsIfBehind(FollowedOrder order)
    {
        if (Followed < order.Number && order.Changes.Any(Impact.NeedsRefold))
            build.Context.Missed[build.Name] = new(order.Number, _obstacle);
    }

    private async Task RefoldAsync(RefoldRound round, JournalGaps gaps, CancellationToken cancellationToken)
    {
        var progress = await Writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false);
        if (progress.IsEmpty || await TryByStreamAsync(round, progress, cancellationToken).ConfigureAwait(false))
        {
            await SaveAsync(cancellationToken).ConfigureAwait(false);
            return;
        }
        var refold = Writer.NewRefold() is var usual && _usesFallback ? usual.Fallback! : usual;
        if (refold is Rebuild && _reach.IsParked)
        {
            Block(Halt);
            return;
        }
        if (await gaps.AnyInAsync(progress, RefoldCheck.CategoriesOf(refold, Impact), cancellationToken).ConfigureAwait(false))
        {
            _usesFallback = false;
            Block(refold == usual ? RefoldErrors.LacksEvents(Id, Changes, refold) : null);
            return;
        }
        if (await refold.FindObstacleAsync(cancellationToken).ConfigureAwait(false) is { } why)
            Block(RefoldErrors.CannotRefold(Id, Changes, why));
        else if (refold is IScanRefold scanned)
            BeginScan(scanned, progress, isFirst: true, cancellationToken);
        else if (refold is Refill refill)
            await RefillAsync(round, refill, cancellationToken).ConfigureAwait(false);
        else
            await RebuildAsync((Rebuild)refold, cancellationToken).ConfigureAwait(false);
    }

    private async Task<bool> TryByStreamAsync(RefoldRound round, ReadModelProgress progress, CancellationToken cancellationToken) =>
        register.History.After(Followed, Impact) is { } removals && Writer.NewRefold() is IDocumentRefold documents
        && await new StreamRefold(build, documents, round.Partitions, round.PaceAsync)
            .TryRunAsync(removals, progress, cancellationToken).ConfigureAwait(false);

    /// <summary>Documents that cannot be rebuilt are folded in ranges instead.</summary>
    private async Task<bool> FallsBackAsync(IScanRefold scanned, BuildReplay replay, JournalGaps gaps, CancellationToken token) =>
        _usesFallback = scanned.HasMore && ((Refold)scanned).Fallback is not null
            && (scanned is not IDocumentRefold || !await gaps.AnyInAsync(replay.Progress, null, token).ConfigureAwait(false));

    private void BeginScan(IScanRefold scanned, ReadModelProgress progress, bool isFirst, CancellationToken cancellationToken)
    {
        scanned.Begin(isFirst, _mostBytes);
        if (scanned is IOriginFold fold && Writer is IOriginWriter)
            fold.Origins = () => progress.Origins;
        _scanned = scanned;
        Replay = BuildReplay.Into(scanned, build, progress, cancellationToken);
    }

    private void DropScanned()
    {
        _scanned?.Drop();
        _scanned = null;
    }

    private async Task RefillAsync(RefoldRound round, Refill refill, CancellationToken cancellationToken)
    {
        await refill.RunAsync((progress, apply) => ReadAsync(round, new(build, progress, apply), isLast: true, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        await SaveAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>It stays stale until the sink has switched to the new build, which gets its own follower.</summary>
    private async Task RebuildAsync(Rebuild rebuild, CancellationToken cancellationToken)
    {
        if (await rebuild.ContinueAsync(cancellationToken).ConfigureAwait(false) is { } ordered)
            register.NoteNew(Id, ordered);
        Block(null);
    }

    private async ValueTask ReadAsync(RefoldRound round, BuildReplay replay, bool isLast, CancellationToken cancellationToken)
    {
        await ReplayScan.RunAsync([replay], isLast, pace: null, cancellationToken).ConfigureAwait(false);
        await RequireEventsAsync(replay, round.NewGaps(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Events may expire during a scan, so the gaps are examined again after it.</summary>
    private async ValueTask RequireEventsAsync(BuildReplay replay, JournalGaps gaps, CancellationToken cancellationToken)
    {
        if (replay.HasPassedGap && await gaps.AnyInAsync(replay.Progress, Impact.Categories, cancellationToken).ConfigureAwait(false))
            throw new DaybookException(ErrorCode.Unavailable, "Events have expired during the refold.");
        replay.HasPassedGap = false;
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        await register.SaveAsync(Writer, cancellationToken).ConfigureAwait(false);
        Followed = register.Numbers.Last;
        HasChanged = true;
        Succeed();
    }

    private void Succeed()
    {
        build.Context.Missed.TryRemove(build.Name, out _);
        Block(null);
    }

    private void Block(string? obstacle)
    {
        _obstacle = obstacle;
        _failures = 0;
        _failedAt = null;
    }

    private async Task TryAsync(Func<Task> step, CancellationToken cancellationToken)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested) // the projection's code may throw anything
        {
            Replay = null;
            Fail(e);
        }
        if (Replay is null)
            DropScanned();
    }

    private void Fail(Exception error)
    {
        var poison = error as PoisonEventException;
        if (poison is not null && EventAudience.In(build.Context, build.Name).Probe?.Excuse(poison.Recorded) == true)
            return; // the next attempt leaves that notice out, as a rebuild would
        var isTransient = poison is null && (error is LoadNeededException || ProjectionFailures.Of(error) is FailureKind.Retry
            || error is DaybookException { Code: ErrorCode.NotOwner });
        _failedAt = isTransient ? null : time.GetTimestamp();
        if (++_failures >= FailuresUntilReported || !isTransient)
            _obstacle = RefoldErrors.Failed(Id, build.Context.Decoder.Redact(poison?.Recorded, ExceptionText.Of(error)));
        if (poison is not null)
            build.Context.Missed[build.Name] = new(Needed, _obstacle);
    }
}
