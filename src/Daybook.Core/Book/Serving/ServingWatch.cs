using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Knows whether this process can serve, and withdraws it while another one can do better. It drives the <see cref="HandoverMachine"/>,
/// and probes the node when it joins, shows symptoms, has a problem, or is about to make an offer.
/// </summary>
internal sealed partial class ServingWatch : IAsyncDisposable
{
    private readonly BookEngine _engine;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BoundedCall _calls;
    private readonly NodeProbe _probe;
    private readonly NodeSymptoms _symptoms;
    private readonly HandoverMachine _machine;
    private readonly long _began;
    private TimeSpan _readAt;
    private TimeSpan _probedAt = -ServingTimes.Repeat;
    private bool _isSuspect;
    private Guid? _posted;
    private Job? _job;

    public ServingWatch(BookEngine engine, BookAgreement? agreement)
    {
        var scheduler = engine.Plan.Scheduler;
        (_engine, _time, _logger) = (engine, scheduler.RunningClock(engine.Plan.Time), engine.Plan.Logger);
        (_calls, _machine, _began) = (new BoundedCall(scheduler, _time), new HandoverMachine(scheduler.NewId), _time.GetTimestamp());
        _probe = new NodeProbe(engine.Services, engine.Level, agreement, engine.Projections.Models, _calls);
        _symptoms = new NodeSymptoms(engine.Router, Candidacy, engine.Projections);
    }

    public Candidacy Candidacy => _engine.Services.Candidacy;

    /// <summary>What the last probe found.</summary>
    public NodeProblem? Problem { get; private set; }

    public Impairment Impairment => Problem?.Impairment ?? Impairment.None;

    public bool WasProbed { get; private set; }

    /// <summary>Whether a probe has ever found no problem.</summary>
    public bool IsProven { get; private set; }

    /// <inheritdoc cref="NodeProbe.Location"/>
    public string? Location => _probe.Location;

    /// <inheritdoc cref="NodeProbe.SinkLocation"/>
    public string? SinkLocation => _probe.SinkLocation;

    /// <summary>Set by the placement of a spread book.</summary>
    public NodeReach Reach { get; set; } = new(RunningProcess.Here.Name, [], 0);

    /// <summary>Why the placement of a spread book gives this node no partitions; null if it may have some.</summary>
    public DaybookException? Exclusion { get; set; }

    /// <summary>Why requests should go to other nodes; null if they can come here.</summary>
    public string? WhyNotReady => (Candidacy.Why ?? Exclusion)?.Message;

    /// <summary>What an operator must look at; null if nothing. Read models that all nodes lack are reported by their consumers.</summary>
    public string? Trouble => WhyNotReady ?? (Problem is { Impairment: >= Impairment.Ledgers } problem ? problem.Reason : Reach.Mismatch);

    private TimeSpan Now => _time.GetElapsedTime(_began);

    private bool MayOffer => _engine.Node.Network is not { IsMember: false } && Exclusion is null;

    /// <summary>The first owner of a whole book proves itself by its takeover.</summary>
    private bool OwesProof => !WasProbed && _engine.Services.Ownership is { IsWhole: false } or { StandingBy.IsCompleted: true };

    /// <remarks>Each call of a round is bounded, but in an outage they add up.</remarks>
    public void Start() => _job = _engine.Plan.Jobs.Start(
        new("serving-watch") { Time = _time, Backoff = new(ServingTimes.Round, ServingTimes.Round), StuckAfter = TimeSpan.FromMinutes(1) },
        StepAsync);

    public async ValueTask DisposeAsync()
    {
        if (_job is { } job)
            await job.DisposeAsync().ConfigureAwait(false);
        await _probe.CleanUpAsync().ConfigureAwait(false);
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
        var isAsked = stored is not null && MayOffer && _machine.Answerable(stored, Impairment, Reach, _readAt) is not [];
        if (await NeedsProbeAsync(stopping).ConfigureAwait(false) || isAsked)
            Note(await _probe.RunAsync(book, stopping).ConfigureAwait(false));
        if (stored is null || Impairment == Impairment.Coordinator)
            return;
        var offers = isAsked ? _machine.Answerable(stored, Impairment, Reach, _readAt) : [];
        _machine.Step(stored, Impairment, Reach, _readAt);
        if (offers is not [])
            _machine.Offered();
        FollowMachine();
        await _calls.TryAsync(token => WriteAsync(record, offers, token), stopping).ConfigureAwait(false);
    }

    /// <returns>Null if it is not time to read them, or if that fails.</returns>
    private async Task<HandoverRequest[]?> ReadAsync(HandoverRequests record, CancellationToken stopping)
    {
        var isDue = Problem is not null || Reach.Unreachable.Count > 0 || _posted is not null || Now - _readAt >= ServingTimes.Poll;
        if (!isDue || Impairment == Impairment.Coordinator || _engine.Level.Value < HandoverRequests.Level)
            return null;
        HandoverRequest[]? stored = null;
        _readAt = Now;
        _isSuspect |= await _calls.TryAsync(async token => stored = await record.ReadAsync(token).ConfigureAwait(false), stopping)
            .ConfigureAwait(false) is not null;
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

    /// <summary>A probe writes a ledger. So while only the read models are in doubt, they are tried alone until that result
    /// changes.</summary>
    private async Task<bool> NeedsProbeAsync(CancellationToken stopping)
    {
        _isSuspect |= _symptoms.InPartitions();
        var (isBehind, isRested) = (_symptoms.InReadModels(), Now - _probedAt >= ServingTimes.Repeat);
        if (OwesProof || Impairment > Impairment.ReadModels || (_isSuspect && isRested))
            return true;
        if (Problem is null && !(isBehind && isRested))
            return false;
        if (Problem is null)
            _probedAt = Now;
        return (await _probe.TryReadModelsAsync(stopping).ConfigureAwait(false))?.Impairment != Problem?.Impairment;
    }

    private void Note(NodeProblem? problem)
    {
        (Problem, _probedAt, _isSuspect) = (problem, Now, false);
        IsProven |= problem is null;
        WasProbed = true;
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
