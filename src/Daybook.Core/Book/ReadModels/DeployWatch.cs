using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Builds the read models of this process while another release owns the book, and knows how far they are. It needs a store and a sink
/// that all processes share. A process that owns every partition sends no query for it.
/// </summary>
/// <param name="models">The read models of the program.</param>
/// <param name="progress">Identifies the book to their sink.</param>
/// <param name="storage">The book.</param>
/// <param name="feeds">Reads its journals.</param>
/// <param name="deleted">The deleted aggregates.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where to log.</param>
internal sealed class DeployWatch(
    ReadModels models, BookProgress progress, Opening<StoredBook> storage, BookFeeds feeds, Tombstones deleted,
    TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_rest = TimeSpan.FromSeconds(5);

    private readonly Vacancies _vacancies = models.Plan.Site.Vacancies!;
    private readonly ReadinessHold _hold = new(models.Plan.Options, time, logger);
    private readonly JobSupervisor _jobs = models.Plan.Jobs!.NewScope();
    private (VacancySearch Search, List<ReadModelGate> Gates)? _watched;
    private bool _isUnsettled = true;
    private volatile (ProjectionId Projection, VersionLag Lag)[] _behind = [];
    private volatile bool _hasLooked;

    /// <summary>The projections that have not caught up while another release runs, as of the last look.</summary>
    public IReadOnlyList<(ProjectionId Projection, VersionLag Lag)> Behind => _behind;

    /// <inheritdoc cref="IVersionedSink.Missing"/>
    public IEnumerable<KeyValuePair<ProjectionId, string>> Missing => (models.Opening.Value?.Sink as IVersionedSink)?.Missing ?? [];

    /// <inheritdoc cref="ProjectionHost.Refilling"/>
    public IEnumerable<ProjectionId> Refilling => models.Opening.Value?.Host.Refilling ?? [];

    /// <summary>Why this process should get no requests yet; null if its read models are no reason.</summary>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancellationToken)
    {
        if (models.Opening.Value is null || storage.Value is null)
            return null; // nothing can be built yet
        using var late = new CancellationTokenSource(s_rest, time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        await _vacancies.WaitAsync(() => _hasLooked, waiting.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _hold.Why;
    }

    public void Start() => _jobs.Start(new("deploy-watch") { Backoff = new(s_interval, s_interval), LogFailure = LogFailure }, StepAsync);

    public async ValueTask DisposeAsync()
    {
        await _jobs.DisposeAsync().ConfigureAwait(false);
        EndLook();
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        try
        {
            if (_watched is null || !_isUnsettled)
                job.Progress.Idle();
            if ((_watched ??= await OpenAsync(stop).ConfigureAwait(false)) is not var (search, gates))
                return NextRun.Done;
            var isThorough = _isUnsettled || await RestAsync(stop).ConfigureAwait(false);
            job.Progress.Begin("comparing the versions of read models");
            _isUnsettled = true; // if it fails
            _isUnsettled = await LookAsync(search, gates, isThorough, stop).ConfigureAwait(false);
            return NextRun.After(s_interval);
        }
        finally
        {
            EndLook();
        }
    }

    /// <summary>Waits for the sink and the store, and starts the stand-ins.</summary>
    /// <returns>Null if no other process shares them.</returns>
    private async Task<(VacancySearch Search, List<ReadModelGate> Gates)?> OpenAsync(CancellationToken stop)
    {
        var opened = await models.Opening.OpenedAsync(stop).ConfigureAwait(false);
        // An owner lists only these in its manifests, see Vacancies.IsVacant.
        var gates = opened.Gates.Values.Where(gate => gate.IsShared && models.Plan.Names.Contains(gate.Projection.Name)).ToList();
        if (gates.Count == 0)
            return null;
        await storage.TriedAsync(stop).ConfigureAwait(false);
        if (storage.Value is null)
            _vacancies.NoteTried(); // a standby serves read models while the store is down
        if (await storage.OpenedAsync(stop).ConfigureAwait(false) is not { Ledgers.ListsLocally: false } book)
            return null;
        opened.Identify(progress, models.Reactions);
        var context = new StandInContext(opened.Host, _vacancies, book, feeds, deleted);
        gates.ForEach(gate => new StandIn(gate.Projection, gate.Sampler!, context).Start(_jobs));
        return (new VacancySearch(opened, gates.ConvertAll(gate => gate.Projection), context), gates);
    }

    /// <returns>Whether to look again soon.</returns>
    private async Task<bool> LookAsync(VacancySearch search, List<ReadModelGate> gates, bool isThorough, CancellationToken stop)
    {
        var found = await search.LookAsync([.. feeds.Map.All.Where(each => !feeds.IsOwned(each))], isThorough, stop)
            .ConfigureAwait(false);
        var wasBehind = _behind.Length > 0;
        _vacancies.Set(found.Vacant);
        _behind =
        [
            .. from gate in gates
               let survey = found.Surveys.GetValueOrDefault(gate.Projection.Name)
               let lag = survey is not null && (survey.HasRival || _vacancies.Has(gate.Projection.Name)) ? gate.LagIn(survey) : null
               where lag is not null
               select (gate.Projection, lag),
        ];
        _hold.Observe(_behind, _behind.Sum(each => found.Surveys[each.Projection.Name].Progress));
        return found.IsUnsettled || wasBehind || _behind.Length > 0;
    }

    /// <summary>The store and the sink log their own outages.</summary>
    private void LogFailure(Exception failure)
    {
        if (failure is not (DaybookException { IsTransient: true } or DaybookException { Code: ErrorCode.Closed }))
            logger.CannotStandIn(failure.Message);
    }

    /// <returns>Whether a reader ended the rest.</returns>
    private async Task<bool> RestAsync(CancellationToken stop)
    {
        using var over = new CancellationTokenSource(s_rest, time);
        using var resting = CancellationTokenSource.CreateLinkedTokenSource(stop, over.Token);
        var request = _vacancies.TakeRequestAsync(resting.Token);
        await request.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        return request.IsCompletedSuccessfully;
    }

    private void EndLook()
    {
        _hasLooked = true;
        _vacancies.NoteTried();
    }
}
