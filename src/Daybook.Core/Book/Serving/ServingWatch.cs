using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Knows whether this process can serve, and withdraws it while another one can do better. It feeds the
/// <see cref="HandoverMachine"/> with the results of probes and of real work.
/// </summary>
internal sealed partial class ServingWatch : IAsyncDisposable
{
    private readonly BookEngine _engine;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BoundedCall _calls;
    private readonly NodeDiagnosis _diagnosis;
    private readonly WorkSurvey _survey;
    private readonly WorkTrial _trial = new();
    private readonly HandoverMachine _machine;
    private readonly long _began;
    private TimeSpan _readAt;
    private WorkFailure[] _failures = [];
    private Guid? _posted;
    private Job? _job;

    public ServingWatch(BookEngine engine, BookAgreement? agreement)
    {
        var scheduler = engine.Plan.Scheduler;
        (_engine, _time, _logger) = (engine, scheduler.RunningClock(engine.Plan.Time), engine.Plan.Logger);
        (_calls, _machine, _began) = (new BoundedCall(scheduler, _time), new HandoverMachine(scheduler.NewId), _time.GetTimestamp());
        Sink = new SinkProbe(engine.Projections.Models, engine.Services);
        Probe = new NodeProbe(engine.Services, engine.Level, agreement, Sink, _calls);
        (_diagnosis, _survey) = (new NodeDiagnosis(engine, Probe, _time), new WorkSurvey(FailedWork, engine.Plan.Jobs, engine.Router));
        FailedWork.HasPeers = engine.Plan.Seams.Network is { HasOneOwner: true };
    }

    public NodeProbe Probe { get; }

    public SinkProbe Sink { get; }

    public FailedWork FailedWork => _engine.Services.FailedWork;

    public Candidacy Candidacy => _engine.Services.Candidacy;

    /// <summary>What the last probe found, or else the work that keeps failing.</summary>
    public NodeProblem? Problem => _diagnosis.Problem ?? _trial.Problem;

    public Impairment Impairment => Problem?.Impairment ?? Impairment.None;

    public bool WasProbed => _diagnosis.WasProbed;

    /// <inheritdoc cref="NodeDiagnosis.IsProven"/>
    public bool IsProven => _diagnosis.IsProven;

    /// <summary>Whether a store has lately been slow to respond.</summary>
    public bool IsSlow => _calls.SlowAt is { } at && _time.GetElapsedTime(at) < ServingTimes.Hang;

    /// <inheritdoc cref="NodeProbe.Location"/>
    public string? Location => Probe.Location;

    /// <summary>Set by the placement of a spread book.</summary>
    public NodeReach Reach { get; set; } = new(RunningProcess.Here.Name, [], 0);

    /// <summary>Why the placement of a spread book gives this node no partitions; null if it may have some.</summary>
    public DaybookException? Exclusion { get; set; }

    /// <summary>Why requests should go to other nodes; null if they can come here.</summary>
    public string? WhyNotReady => (Candidacy.Why ?? Exclusion)?.Message;

    /// <summary>What an operator must look at; null if nothing. Read models that all nodes lack are reported by their consumers.</summary>
    public string? Trouble => WhyNotReady ?? (Problem is { Impairment: >= Impairment.Ledgers } problem ? problem.Reason : Reach.Mismatch);

    /// <summary>Continues "The node" with a problem that no handover has solved, and that is no <see cref="Trouble"/>.</summary>
    public string? Finding => Trouble is not null ? null
        : _trial.Finding ?? (Problem is { } problem && FailedWork.HasPeers ? $"has a problem. {problem.Reason}" : null);

    private TimeSpan Now => _time.GetElapsedTime(_began);

    private bool MayOffer => _engine.Node.Network is not { IsMember: false } && Exclusion is null;

    /// <remarks>Each call of a round is bounded, but in an outage they add up.</remarks>
    public void Start() => _job = _engine.Plan.Jobs.Start(
        new("serving-watch") { Time = _time, Backoff = new(ServingTimes.Round, ServingTimes.Round), StuckAfter = TimeSpan.FromMinutes(1) },
        StepAsync);

    public async ValueTask DisposeAsync()
    {
        if (_job is { } job)
            await job.DisposeAsync().ConfigureAwait(false);
        await Probe.CleanUpAsync().ConfigureAwait(false);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stopping)
    {
        var book = await job.Progress.IdleUntilAsync(_engine.Storage.OpenedAsync(stopping)).ConfigureAwait(false);
        if (book.Ledgers.ListsLocally && _engine.Node.Network is null)
            return NextRun.Done; // no other process has the store open
        await RoundAsync(book, stopping).ConfigureAwait(false);
        return NextRun.After(ServingTimes.Round);
    }

    private async Task RoundAsync(StoredBook book, CancellationToken stopping)
    {
        var record = new HandoverRequests(book.Coordinator);
        var stored = await ReadAsync(record, stopping).ConfigureAwait(false);
        var isAsked = stored is not null && MayOffer && Answerable(stored) is not [];
        await _diagnosis.UpdateAsync(book, isAsked, _failures is not [] || _survey.HasFailingJob, stopping).ConfigureAwait(false);
        JudgeWork();
        if (stored is null || Impairment == Impairment.Coordinator)
            return;
        var offers = isAsked ? Answerable(stored) : [];
        _machine.Step(stored, Problem, _trial.Failing, Reach, _readAt);
        if (offers is not [])
            _machine.Offered();
        FollowMachine();
        await _calls.TryAsync(token => WriteAsync(record, offers, token), stopping).ConfigureAwait(false);
    }

    /// <returns>Null if it is not time to read them, or if that fails.</returns>
    private async Task<HandoverRequest[]?> ReadAsync(HandoverRequests record, CancellationToken stopping)
    {
        var isDue = Problem is not null || _trial.Failing is not [] || Reach.Unreachable.Count > 0 || _posted is not null
            || Now - _readAt >= ServingTimes.Poll;
        if (!isDue || Impairment == Impairment.Coordinator)
            return null;
        HandoverRequest[]? stored = null;
        _readAt = Now;
        if (await _calls.TryAsync(async token => stored = await record.ReadAsync(token).ConfigureAwait(false), stopping)
            .ConfigureAwait(false) is not null)
            Candidacy.NoteFailure();
        return stored;
    }

    private async Task WriteAsync(HandoverRequests record, Guid[] offers, CancellationToken cancellationToken)
    {
        if (offers is not [])
            await record.OfferAsync(offers, Reach.Node, cancellationToken).ConfigureAwait(false);
        if (_machine.Request is var request && request?.Id == _posted)
            return;
        (var former, _posted) = (_posted, request?.Id);
        await record.ReplaceAsync(former, request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A node makes no offer if it is slow too, or has failed at the same work.</summary>
    private Guid[] Answerable(HandoverRequest[] stored)
    {
        var failed = _failures.Select(each => each.Work).Concat(_trial.Shared);
        var solvable = Array.FindAll(stored, each => !(each.IsSlow && IsSlow) && each.Failing?.Except(failed).Any() != false);
        return _machine.Answerable(solvable, Problem, Reach, _readAt);
    }

    private void JudgeWork()
    {
        var others = _machine.RecentRequests(Now).ToList();
        _failures = _survey.Run(
            _diagnosis.Problem is not null, Reach.Silent > 0 || others.Exists(each => each.Impairment >= Impairment.Ledgers));
        if (Array.Exists(_failures, each => each is { Work: FailedWork.Loads or FailedWork.Reads, IsLasting: false }))
            Candidacy.NoteFailure();
        _trial.Step(_failures, others.SelectMany(each => each.Failing ?? []), Candidacy.Why is not null, Now);
        FailedWork.Shared = _trial.Shared;
    }

    private void FollowMachine()
    {
        var hadWithdrawn = Candidacy.Why is not null;
        if (_machine.ReplacedBy is { } other)
        {
            var reason = Problem?.Reason ?? $"It cannot reach these silos: {string.Join(", ", Reach.Unreachable)}.";
            Candidacy.Withdraw($"This node has left its partitions to the others, such as {other}. {reason}");
            if (!hadWithdrawn)
                LogWithdrawn(other, reason);
        }
        else if (hadWithdrawn)
        {
            Candidacy.Resume();
            LogResumed();
        }
    }

    [LoggerMessage(1720, LogLevel.Error, "This node leaves its partitions to the others, such as {Node}. {Reason}")]
    private partial void LogWithdrawn(string node, string reason);

    [LoggerMessage(1721, LogLevel.Information, "This node takes partitions again: it has recovered, or no other node is better off")]
    private partial void LogResumed();
}
