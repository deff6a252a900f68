using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// Waits for a consumer that runs in other processes. The callers of this process share one request to the lead of an ordered build.
/// Where no lead runs their version, they ask the owners of their positions. Thread-safe.
/// </summary>
internal sealed partial class BuildLink
{
    private static readonly TimeSpan s_askAgain = TimeSpan.FromSeconds(5);

    /// <summary>The lead answers a query after a write of its build. Without overlap, most queries would wait for two.</summary>
    private static readonly TimeSpan s_overlap = TimeSpan.FromMilliseconds(4);

    private readonly ProjectionId _projection;
    private readonly ReadModelSite _site;
    private readonly Scheduler _scheduler;
    private readonly TimeProvider _time;
    private readonly SharedRequest<Reached> _commands;
    private readonly SharedRequest<Reached> _queries;
    private readonly SharedRequest<Reached> _confirmedQueries;
    private volatile int _lead;
    private long _declinedAt = long.MinValue;

    /// <param name="projection">Its name, and the version that this process reads or else <see cref="BuildCall.Current"/>.</param>
    /// <param name="site">The place of this process.</param>
    /// <param name="scheduler">Resumes the callers.</param>
    /// <param name="time">The clock.</param>
    public BuildLink(ProjectionId projection, ReadModelSite site, Scheduler scheduler, TimeProvider time)
    {
        _projection = projection;
        _site = site;
        _scheduler = scheduler;
        _time = scheduler.RunningClock(time);
        _commands = new((outcomes, token) => AskLeadAsync(new(TargetKind.Commands, outcomes), token), scheduler);
        _queries = new((_, token) => AskLeadAsync(BuildTarget.Now, token), scheduler) { Overlap = (s_overlap, _time) };
        _confirmedQueries = new((_, token) => AskLeadAsync(BuildTarget.ConfirmedNow, token), scheduler) { Overlap = (s_overlap, _time) };
    }

    /// <summary>Null unless all processes use the same sink, and it reports their checkpoints.</summary>
    public VersionSampler? Sampler { get; init; }

    /// <summary>Whether the read model is in this process only, so that the progress of others says nothing about it.</summary>
    public bool HasOwnSink { get; init; }

    /// <inheritdoc cref="IBuild.ReachAsync"/>
    /// <param name="target">How far it must come.</param>
    /// <param name="lead">Its lead partition; null if this process knows of none.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask<JournalOffset[]> ReachAsync(BuildTarget target, PartitionId? lead, CancellationToken cancellationToken)
    {
        RequireSharedSink(target);
        return await TryAtLeadAsync(target, lead, cancellationToken).ConfigureAwait(false)
            ?? await AtOwnersAsync(target, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Null if the caller must ask the owners, which also gives each command its own error.</returns>
    private async ValueTask<JournalOffset[]?> TryAtLeadAsync(BuildTarget target, PartitionId? lead, CancellationToken token)
    {
        if (target.IsResolved || _projection.Name.Contains(':', StringComparison.Ordinal) || !_site.Index().IsAtNewestLevel)
            return null;
        if (lead is { } known)
            _lead = known.Value;
        else if (Interlocked.Read(ref _declinedAt) is not long.MinValue and var declinedAt && _time.GetElapsedTime(declinedAt) < s_askAgain)
            return null; // a build by partition must not depend on the first partition
        try
        {
            if (target.Confirms && !await SharesSinkWithLeadAsync(token).ConfigureAwait(false))
                return null;
            var requests = !target.IsQuery ? _commands : target.Confirms ? _confirmedQueries : _queries;
            return (await requests.AskAsync(target.Positions, token).ConfigureAwait(false)).Stored;
        }
        catch (DaybookException) when (!target.IsQuery)
        {
            return null;
        }
    }

    private async ValueTask<bool> SharesSinkWithLeadAsync(CancellationToken token) => Sampler is null
        || (_site.Vacancies?.Has(_projection.Name) != true && (await Sampler.RecentAsync(token).ConfigureAwait(false)).IsAnnounced);

    /// <summary>A client cannot read the book's record of the leads, so the first owner that it asks names the right one.</summary>
    private async Task<Reached> AskLeadAsync(BuildTarget target, CancellationToken token)
    {
        var asked = new PartitionId(_lead);
        var reached = await _site.Index().Owners.QueryAsync(new ReachRpc(asked, _projection, target), token).ConfigureAwait(false);
        if (reached.Stored is null && reached.Lead != asked)
        {
            _lead = reached.Lead.Value;
            reached = await _site.Index().Owners.QueryAsync(new ReachRpc(reached.Lead, _projection, target), token).ConfigureAwait(false);
        }
        Interlocked.Exchange(ref _declinedAt, reached.Stored is null ? _time.GetTimestamp() : long.MinValue);
        return reached;
    }

    /// <summary>A sole owner that is still taking its partitions over is about to run the build itself.</summary>
    private void RequireSharedSink(BuildTarget target)
    {
        if (HasOwnSink && target.IsQuery)
            throw new DaybookException(_site.IsSpread || !_site.ExpectsBook() ? ErrorCode.InvalidArgument : ErrorCode.NotOwner,
                "This process keeps its read models for itself, and does not own every partition. Keep the read models in PostgreSQL.");
    }
}
