using Daybook.Scheduling;

namespace Daybook.Projections;

// An owner answers for its own version of a projection, which may not be the one that this process reads. So with a shared sink, asking an
// owner only makes its runner store the checkpoint, and the sink decides.
internal sealed partial class BuildLink
{
    private static readonly TimeSpan s_leastPatience = TimeSpan.FromSeconds(10); // a runner takes a few seconds to start and report
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(100));

    /// <summary>How long a wait lasts while no process runs the version.</summary>
    public TimeSpan Patience { get; init => field = value > s_leastPatience ? value : s_leastPatience; } = s_leastPatience;

    /// <summary>Waits for each position at the owner of its partition.</summary>
    /// <returns>As <see cref="IBuild.ReachAsync"/> does.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.PoisonEvent"/>: the version is parked before a position.
    /// <see cref="ErrorCode.Unavailable"/>: no process runs it, and this one cannot.</exception>
    public async ValueTask<JournalOffset[]> AtOwnersAsync(BuildTarget target, CancellationToken cancellationToken)
    {
        RequireSharedSink(target);
        if (!target.IsResolved)
            target = await _site.Index().ResolveAsync(target, isByCommand: false, cancellationToken).ConfigureAwait(false);
        List<Position> positions = [.. target.Positions.Where(position => position.Offset.Value >= 0)];
        await (Sampler is null ? AskOwnersAsync(positions, cancellationToken) : PollAsync(positions, target.IsQuery, cancellationToken))
            .ConfigureAwait(false);
        var stored = new JournalOffset[target.IsQuery ? _site.Index().Owners.Map.Count : 0];
        foreach (var (partition, offset) in target.IsQuery ? positions : [])
            stored[partition.Value] = offset.Plus(1);
        return stored;
    }

    private Task AskOwnersAsync(List<Position> positions, CancellationToken token) =>
        Task.WhenAll(positions.Select(position => _site.WaitAtOwner(_projection.Name, position, token).AsTask()));

    private async Task PollAsync(List<Position> missing, bool isQuery, CancellationToken token)
    {
        var hadRunner = _time.GetTimestamp();
        for (var attempt = 1; ; attempt++)
        {
            // The sink does not show whether a record that was passed is still held, so only the owner's word ends a first attempt.
            var isFresh = isQuery || attempt > 1;
            var survey = await TrySurveyAsync(isFresh, token).ConfigureAwait(false);
            if (survey is not null && isFresh && Shows(survey, missing, isQuery))
                return;
            if (survey is not null && attempt > 1)
                missing.ForEach(position => RequireRunning(survey, position.Partition));
            if (survey is null || HasRunner(survey))
                hadRunner = _time.GetTimestamp();
            else if (_time.GetElapsedTime(hadRunner) > Patience)
                throw NoRunner(missing[0].Partition);
            if (attempt == 1 && !IsInDoubt(survey, missing))
                await AskOwnersOfVersionAsync(missing, token).ConfigureAwait(false);
            else
                await PauseAsync(missing, s_pauses.After(attempt), token).ConfigureAwait(false);
        }
    }

    /// <returns>Null while the sink is down.</returns>
    private async ValueTask<VersionSurvey?> TrySurveyAsync(bool isFresh, CancellationToken token)
    {
        try
        {
            return isFresh
                ? await Sampler!.NowAsync(token).ConfigureAwait(false)
                : await Sampler!.RecentAsync(token).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return null;
        }
    }

    /// <summary>Removes the positions that readers see. Whoever serves the previous version has accepted that it stops with its release.
    /// </summary>
    private bool Shows(VersionSurvey survey, List<Position> missing, bool isQuery)
    {
        if (_site.Book() is { } book && survey.BookOtherThan(book) is { } other)
            throw new DaybookException(ErrorCode.OtherBook,
                $"The read model of projection {_projection} was built from book {other}, not from book {book}. Rebuild it.");
        missing.RemoveAll(position => position.Offset < survey.SeenOn(position.Partition)?.Next);
        return missing is [] || (isQuery && survey is { IsBorrowing: true, HasRival: false });
    }

    private async Task AskOwnersOfVersionAsync(List<Position> missing, CancellationToken token)
    {
        try
        {
            await AskOwnersAsync(missing, token).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.UnknownType)
        {
            // An owner runs a release without this projection.
        }
    }

    /// <summary>The responses of the owners may be about another version, so they do not shorten the pause.</summary>
    private async Task PauseAsync(List<Position> missing, TimeSpan length, CancellationToken token)
    {
        _site.Vacancies?.RequestLook();
        using var over = new CancellationTokenSource(length, _time);
        using var pausing = CancellationTokenSource.CreateLinkedTokenSource(token, over.Token);
        await Task.WhenAll(AskOwnersAsync(missing, pausing.Token), _scheduler.DelayAsync(length, _time, token))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Whether some process runs what readers of the version see, or is about to.</summary>
    private bool HasRunner(VersionSurvey survey) =>
        survey.IsAnnounced || survey is { IsBorrowing: true, HasRival: true } || _site.Vacancies?.Has(_projection.Name) == true;

    /// <summary>Whether an owner may run another version.</summary>
    private bool IsInDoubt(VersionSurvey? survey, List<Position> missing) => _site.Vacancies?.Has(_projection.Name) == true
        || (survey is not null && (survey.HasRival || survey.IsBorrowing || missing.Exists(each => survey.IsDisplacedOn(each.Partition))));

    /// <summary>A borrowed version that is running may still get there.</summary>
    private void RequireRunning(VersionSurvey survey, PartitionId partition)
    {
        if (survey.OwnOn(partition) is { State: ProjectionState.Parked } parked
            && survey.SeenOn(partition)?.State is null or ProjectionState.Parked or ProjectionState.Stopped)
            throw new DaybookException(ErrorCode.PoisonEvent,
                $"{_projection.Label} on partition {partition} is parked at offset {parked.Next}: {parked.Error}");
    }

    private DaybookException NoRunner(PartitionId partition) => new(ErrorCode.Unavailable,
        $"No process runs projection {_projection} on partition {partition}, so it does not show the position. Deploy the same " +
        "version to the book's owners and to this process, and let them use the same read models.");
}
