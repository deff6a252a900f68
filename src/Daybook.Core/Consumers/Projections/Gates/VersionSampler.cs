using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Surveys the versions of one projection. Concurrent callers share one query. Safe for many threads.</summary>
internal sealed class VersionSampler(IVersionedSink sink, ProjectionId projection, Scheduler scheduler, TimeProvider time)
{
    private static readonly TimeSpan s_recent = TimeSpan.FromSeconds(1);

    private readonly AsyncLock _turn = new(scheduler);
    private volatile Sample? _last;
    private long _begun;
    private volatile bool _isBusy;

    /// <summary>Whether a query is in flight.</summary>
    public bool IsBusy => _isBusy;

    /// <summary>Null before the first survey.</summary>
    public VersionSurvey? Last => _last?.Survey;

    /// <summary>A survey that began after this call did.</summary>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    public async ValueTask<VersionSurvey> NowAsync(CancellationToken cancellationToken)
    {
        var before = Interlocked.Read(ref _begun);
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_last is { } last && last.Number > before)
            return last.Survey;
        var (number, began) = (Interlocked.Increment(ref _begun), time.GetTimestamp());
        _isBusy = true;
        try
        {
            var stored = await sink.ReadVersionsAsync([projection], isBackground: false, cancellationToken).ConfigureAwait(false);
            var survey = new VersionSurvey(projection, stored);
            _last = new Sample(survey, number, began);
            return survey;
        }
        finally
        {
            _isBusy = false;
        }
    }

    /// <summary>A survey that is at most a second old.</summary>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    public ValueTask<VersionSurvey> RecentAsync(CancellationToken cancellationToken) =>
        _last is { } last && time.GetElapsedTime(last.Began) < s_recent ? new(last.Survey) : NowAsync(cancellationToken);

    private sealed record Sample(VersionSurvey Survey, long Number, long Began);
}
