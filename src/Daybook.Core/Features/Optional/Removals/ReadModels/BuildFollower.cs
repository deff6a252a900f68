using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Makes the current build of one projection follow the removals. In each <see cref="RefoldRound"/> it looks at the build, begins a refold
/// if one is due, and finishes it after the shared scan. A failure affects only this build. Not thread-safe.
/// </summary>
internal sealed class BuildFollower(HostedBuild build, ReadModelGate gate, RemovalRegister register, TimeProvider time)
{
    /// <summary>So many transient failures in a row are reported.</summary>
    private const int FailuresUntilReported = 4;

    private static readonly Backoff s_retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5));

    private readonly BuildReach _reach = new(build);
    private bool _hasLooked;
    private IDocumentRefold? _documents;
    private long _mostBytes;
    private bool _isLarge;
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

    /// <summary>Why it cannot be refolded; null if nothing is known to be in the way. Any thread may read it.</summary>
    public string? Obstacle => _obstacle;

    /// <summary>Why it applies no events; null if it does.</summary>
    public string? Halt => _reach.Halt is { } halt ? RefoldErrors.Halted(Id, halt) : null;

    /// <summary>Set while its documents wait for a scan.</summary>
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
    public Task BeginAsync(JournalGaps gaps, long mostBytes, CancellationToken cancellationToken) => TryAsync(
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
                await RefoldAsync(gaps, cancellationToken).ConfigureAwait(false);
        },
        cancellationToken);

    /// <summary>Stores the documents that the scan has folded. It sets another <see cref="Replay"/> if they were only a range.</summary>
    public Task FinishAsync(JournalGaps afterScan, CancellationToken cancellationToken) => TryAsync(
        async () =>
        {
            var replay = Replay!;
            var documents = _documents!;
            Replay = null;
            if (replay.Failure is { } failure)
                throw failure;
            _isLarge = documents.HasMore && documents is Refold { IfLarge: not null }
                && !await afterScan.AnyInAsync(replay.Progress, null, cancellationToken).ConfigureAwait(false);
            if (_isLarge)
                return;
            await RequireEventsAsync(replay, afterScan, cancellationToken).ConfigureAwait(false);
            // The shared scan may have taken long, and the build must wait only for the last few events.
            await ContinueAsync(await Writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false), isLast: false)
                .ConfigureAwait(false);
            await documents.ReplaceAsync(progress => ContinueAsync(progress, isLast: true), cancellationToken)
                .ConfigureAwait(false);
            HasChanged = true;
            if (documents.HasMore)
                BeginRange(documents, replay.Progress, isFirst: false);
            else
                await SaveAsync(cancellationToken).ConfigureAwait(false);

            ValueTask ContinueAsync(ReadModelProgress progress, bool isLast)
            {
                replay.Extend(progress);
                return ReadAsync(replay, isLast, cancellationToken);
            }
        },
        cancellationToken);

    private async Task RefoldAsync(JournalGaps gaps, CancellationToken cancellationToken)
    {
        var progress = await Writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false);
        var refold = Writer.NewRefold() is var usual && _isLarge ? usual.IfLarge! : usual;
        if (progress.IsEmpty)
        {
            await SaveAsync(cancellationToken).ConfigureAwait(false);
            return;
        }
        if (refold is Rebuild && _reach.IsParked)
        {
            Block(Halt);
            return;
        }
        if (await gaps.AnyInAsync(progress, RefoldCheck.CategoriesOf(refold, Impact), cancellationToken).ConfigureAwait(false))
        {
            _isLarge = false;
            Block(refold == usual ? RefoldErrors.LacksEvents(Id, Changes) : null);
            return;
        }
        if (refold is IDocumentRefold documents)
            BeginRange(documents, progress, isFirst: true);
        else if (refold is Refill refill)
            await RefillAsync(refill, cancellationToken).ConfigureAwait(false);
        else
            await RebuildAsync((Rebuild)refold, cancellationToken).ConfigureAwait(false);
    }

    private void BeginRange(IDocumentRefold documents, ReadModelProgress progress, bool isFirst)
    {
        documents.Begin(isFirst, _mostBytes);
        _documents = documents;
        Replay = BuildReplay.Into(documents, build, progress);
    }

    private async Task RefillAsync(Refill refill, CancellationToken cancellationToken)
    {
        if (await refill.FindObstacleAsync(cancellationToken).ConfigureAwait(false) is { } why)
        {
            Block(RefoldErrors.CannotRefold(Id, Changes, why));
            return;
        }
        await refill.RunAsync((progress, apply) => ReadAsync(new(build, progress, apply), isLast: true, cancellationToken),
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

    private async ValueTask ReadAsync(BuildReplay replay, bool isLast, CancellationToken cancellationToken)
    {
        await ReplayScan.RunAsync([replay], isLast, pace: null, cancellationToken).ConfigureAwait(false);
        await RequireEventsAsync(replay, new JournalGaps(build.Context.Book!.Storage), cancellationToken).ConfigureAwait(false);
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
        gate.RefoldFailure = null;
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
        _documents = Replay is null ? null : _documents;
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
            gate.RefoldFailure = _obstacle;
    }
}
