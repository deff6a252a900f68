using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Makes the queries of one read model current: they include every command that was acknowledged before they began. Replies that
/// wait enter here too. Thread-safe.</summary>
/// <param name="gate">Keeps readers from a read model that was never complete.</param>
/// <param name="host">Runs its builds.</param>
/// <param name="site">The place of this process.</param>
internal sealed class CurrentGate(ReadModelGate gate, ProjectionHost host, ReadModelSite site) : IReadGate
{
    private const int MostReads = 20;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(500));

    private readonly Scheduler _scheduler = host.Context.Scheduler;
    private readonly TimeProvider _time = host.Context.Scheduler.RunningClock(host.Context.Time);
    private long _confirmedIn = long.MinValue;

    public BuildLink Link { get; } = new(gate.Projection, site, host.Context.Scheduler, host.Context.Time)
    {
        Sampler = gate.IsShared ? gate.Sampler : null,
        HasOwnSink = host.CurrentOf(gate.Projection.Name) is IAtomicWriter { IsShared: false },
        Patience = host.Context.Options.ReadModelWait,
    };

    public ValueTask PassStaleAsync(CancellationToken cancellationToken) => gate.PassAsync(isStale: true, cancellationToken);

    public async ValueTask<JournalOffset[]> PassAsync(int reads, CancellationToken cancellationToken)
    {
        if (reads >= MostReads)
            throw Refusal("Its database does not have what the projection has written.", null);
        if (reads > 1)
            await _scheduler.DelayAsync(s_pauses.After(reads - 1), _time, cancellationToken).ConfigureAwait(false);
        return await PassAsync(reads == 0 ? BuildTarget.Now : BuildTarget.ConfirmedNow, withView: false, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>The same for a read that cannot check the stored position itself. A local file loses commits only when it is replaced.
    /// </summary>
    /// <param name="withView">Whether the reader may use the view without a version.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask ConfirmAsync(bool withView, CancellationToken cancellationToken)
    {
        var layout = gate.Layout;
        var isConfirmed = gate is { IsShared: false, Sampler: not null } && Interlocked.Read(ref _confirmedIn) == layout;
        await PassAsync(isConfirmed ? BuildTarget.Now : BuildTarget.ConfirmedNow, withView, cancellationToken).ConfigureAwait(false);
        Interlocked.Exchange(ref _confirmedIn, layout);
    }

    /// <summary>Waits until the readers of this process see a command or a record.</summary>
    public async ValueTask ReachAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        try
        {
            if (gate.IsShared)
                await gate.Sampler!.RecentAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            // The runner meets the same failure.
        }
        await ReachShownAsync(target, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits through transient errors, such as those of a failover.</summary>
    private async ValueTask<JournalOffset[]> PassAsync(BuildTarget target, bool withView, CancellationToken cancellationToken)
    {
        if (RunnerJob.IsInsideProjection)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A projection cannot query the read model of {gate.Projection}: it might wait for itself, and a rebuild would see other " +
                "documents. Implement ILookupProjection to read its own documents.");
        await gate.PassAsync(isStale: false, cancellationToken).ConfigureAwait(false);
        using var late = new CancellationTokenSource(site.RequestTimeout, _time);
        using var cancelling = cancellationToken.UnsafeRegister(static late => ((CancellationTokenSource)late!).Cancel(), late);
        DaybookException? last = null;
        JournalOffset[]? reached = null;
        for (var attempt = 1; reached is null && !late.IsCancellationRequested; attempt++)
        {
            try
            {
                var stored = await ReachShownAsync(target, late.Token).ConfigureAwait(false);
                if (withView && gate.Sampler?.Last is { HasRival: true } or { ShownInstead: [_, ..] })
                    await ReachViewAsync(late.Token).ConfigureAwait(false);
                reached = stored;
            }
            catch (OperationCanceledException) when (late.IsCancellationRequested)
            {
            }
            catch (DaybookException e) when (e.IsTransient && !IsCutOff(e))
            {
                last = e;
                await _scheduler.DelayAsync(s_pauses.After(attempt), _time, late.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (DaybookException e) when (e.Code is ErrorCode.PoisonEvent or ErrorCode.InvalidArgument or ErrorCode.NotOwner)
            {
                throw Refusal(e.Message, e);
            }
        }
        await gate.RequireRefoldedAsync(cancellationToken).ConfigureAwait(false);
        if (reached is not null)
            return reached;
        cancellationToken.ThrowIfCancellationRequested();
        var cause = last?.Message ?? host.RunsOf(gate.Projection.Name).Values.Select(run => run.Error).OfType<string>().FirstOrDefault();
        throw Refusal($"It has not caught up within {site.RequestTimeout.TotalSeconds:0.###} s (option RequestTimeout). {cause}", last);
    }

    /// <summary>Waits until the view without a version shows this one, or a running one that has all that this one has stored.</summary>
    private async ValueTask ReachViewAsync(CancellationToken token)
    {
        var first = await gate.Sampler!.NowAsync(token).ConfigureAwait(false);
        var survey = first;
        for (var attempt = 1; survey.ShownInstead is [var shown, ..]; attempt++)
        {
            if (!survey.Running.Contains(shown.Projection))
                throw new DaybookException(ErrorCode.Unavailable, $"Its view still shows version {shown.Projection.Version}, which no " +
                    "process runs. The view is switched when this release owns the book, or with 'daybook projections switch'.");
            if (survey.ShownInstead.All(each => !(each.Next < first.OwnOn(each.Partition)?.Next)))
                return;
            await _scheduler.DelayAsync(s_pauses.After(attempt), _time, token).ConfigureAwait(false);
            survey = await gate.Sampler.NowAsync(token).ConfigureAwait(false);
        }
    }

    private async ValueTask<JournalOffset[]> ReachShownAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        if (gate is { Sampler.Last.IsBorrowing: true, IsOfStates: true })
            return await ReachFormerAsync(target, cancellationToken).ConfigureAwait(false);
        if (gate.Sampler?.Last is not { IsBorrowing: true } survey)
            return await host.ReachAsync(gate.Projection.Name, target, cancellationToken).ConfigureAwait(false);
        if (survey.HasRival || !target.IsQuery)
            await Link.AtOwnersAsync(target, cancellationToken).ConfigureAwait(false);
        return [];
    }

    /// <summary>Waits for the build of 0.6.0, or else for the end of its loan. A sink ends that only when the new build has all that the
    /// old one has stored, so a survey must show the target.</summary>
    private async ValueTask<JournalOffset[]> ReachFormerAsync(BuildTarget target, CancellationToken token)
    {
        if (!target.IsResolved)
            target = await site.Index().ResolveAsync(target, isByCommand: false, token).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            var mayServe = site.IsSpread || site.Index().Router?.Owns(default) != true
                || await TryAtFormerRunnerAsync(target, token).ConfigureAwait(false);
            if (await gate.Sampler!.NowAsync(token).ConfigureAwait(false) is not { IsBorrowing: true } survey)
                return await host.ReachAsync(gate.Projection.Name, target, token).ConfigureAwait(false);
            if (mayServe && (site.Book() is not { } book || survey.BookOtherThan(book) is null)
                && target.Positions.All(position => position.Offset < survey.SeenOn(position.Partition)?.Next))
                return [];
            if (!gate.IsShared && !survey.NeedsLoan) // the new build stores the checkpoints of ignored records only for a waiter
                await host.ReachAsync(gate.Projection.Name, new(TargetKind.Records, survey.LentEnds), token).ConfigureAwait(false);
            await _scheduler.DelayAsync(s_pauses.After(attempt), _time, token).ConfigureAwait(false);
        }
    }

    /// <returns>False if it has ended or is halted, as it is if it lacks events.</returns>
    private async ValueTask<bool> TryAtFormerRunnerAsync(BuildTarget target, CancellationToken token)
    {
        if (host.Find(build => build.Name == gate.Projection.Name && build.Writer.Projection != gate.Projection) is not { } former)
            return false;
        try
        {
            await former.ReachAsync(target with { IsAtOwner = true }, token).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException)
        {
            return false;
        }
    }

    /// <summary>A standby without a network cannot ask the owner what it has acknowledged, however long it waits.</summary>
    private bool IsCutOff(DaybookException error) => error.Code == ErrorCode.NotOwner && !site.ExpectsBook() && !site.Index().HasNetwork;

    private DaybookException Refusal(string causeAndRemedy, Exception? cause) => new(ErrorCode.Unavailable,
        $"The read model of projection {gate.Projection} is not current. {causeAndRemedy.TrimEnd(' ', '.')}. " +
        "To read it as it is, call AllowStale().", cause);
}
