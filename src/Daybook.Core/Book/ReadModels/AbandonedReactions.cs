using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Finds the reactions and outlets that have unread events in a partition that is owned here, but are not registered here. Only the owner
/// can run them. It marks their progress records for the tool. While every recorded reaction is registered, it has no timer.
/// </summary>
internal sealed partial class AbandonedReactions(BookEngine engine)
{
    private const int RecordsAtOnce = 256;

    /// <summary>How long a reaction that another node has just recorded may wait for that node's release to take over.</summary>
    private static readonly TimeSpan s_rollout = TimeSpan.FromMinutes(2);

    private static readonly EventAudience s_audience = EventAudience.Default with { SkipsHistory = true };

    /// <summary>The reactions that are not being rolled out: those that the book had when this process opened it, or that ran here.
    /// </summary>
    private readonly HashSet<string> _established = [];
    private Job? _job;
    private volatile Look? _last;

    /// <summary>The problems, for the health check.</summary>
    public IEnumerable<KeyValuePair<string, object>> Findings => (_last?.Abandoned ?? [])
        .Select(reaction => KeyValuePair.Create($"reaction {reaction.PlainName}", (object)ProblemOf(reaction)));

    /// <summary>A look lists a key for each reaction and partition of the book, so a large book is checked less often.</summary>
    private TimeSpan Interval => TimeSpan.FromSeconds(Math.Max(5, engine.Plan.Map.Count / 2));

    private TimeProvider Time => engine.Plan.Time;

    /// <summary>Changes with each new record, and when a plugin is removed.</summary>
    private (long Heads, int Registered) Inputs => (engine.Router.Owners.Sum(owner => owner.Feed.Head.Value), Registered.Count());

    /// <summary>Timers that nothing sends have their own report.</summary>
    private IEnumerable<string> Registered => engine.Projections.Sets.SelectMany(set => set.Models.Reactions.Keys)
        .Concat([FailedTimers.Id.Name, TimerWriter.Identity.Name]);

    /// <summary>Continues a sentence that begins with the reaction's name.</summary>
    public static string ProblemOf(ProjectionId reaction) =>
        "has unread events, but the node that owns them does not run it. If it was renamed, restore its name. If a release with it is " +
        $"being rolled out, finish that. If it was removed, call Admin.RetireReactionAsync(\"{reaction.PlainName}\") or run " +
        $"'daybook reactions retire {reaction.PlainName}'.";

    /// <summary>Call it before the book starts.</summary>
    public void Start()
    {
        var options = new JobOptions("abandoned-reactions") { Time = Time };
        _job = engine.Plan.Features.Jobs.Start(options, StepAsync, engine.Router.Closing.Token);
        engine.Plan.Features.Owned.Add(_ => Wake());
    }

    public void Wake() => _job?.Wake();

    /// <summary>Looks again in the background, if another node or a plugin may have left a reaction behind since the last look.</summary>
    public void Refresh()
    {
        var mayChange = engine.Plan.Models.MayChange || engine.Storage.Value is { Ledgers.ListsLocally: false };
        if (mayChange && _last is { } last && Time.GetElapsedTime(last.At) >= Interval && last.Inputs != Inputs)
            Wake();
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken token)
    {
        var book = await job.Progress.IdleUntilAsync(engine.Storage.OpenedAsync(token)).ConfigureAwait(false);
        var look = new Look(Time.GetTimestamp(), Inputs);
        var feeds = engine.Router.Owners.ToDictionary(owner => owner.Id, owner => owner.Feed);
        var recorded = await book.Progress.ListAsync(token).ConfigureAwait(false);
        var registered = Registered.ToHashSet();
        _established.UnionWith(_last is null ? recorded.Select(each => each.Reaction) : registered);
        foreach (var (reaction, partition) in recorded.Where(each => !registered.Contains(each.Reaction)))
        {
            if (feeds.TryGetValue(partition, out var feed) && await TryCheckAsync(reaction, feed, look, token).ConfigureAwait(false))
                look.Abandoned.Add(new(reaction, 1));
            job.Progress.Heartbeat();
        }
        foreach (var reaction in look.Abandoned.Except(_last?.Abandoned ?? []))
            LogAbandoned(engine.Plan.Logger, reaction.PlainName, ProblemOf(reaction));
        _last = look;
        return look.Watched.Count == 0 ? NextRun.WhenWoken : NextRun.After(Interval);
    }

    private async Task<bool> TryCheckAsync(string reaction, PartitionFeed feed, Look look, CancellationToken token)
    {
        try
        {
            return await CheckAsync(reaction, feed, look, token).ConfigureAwait(false);
        }
        catch (DaybookException) when (feed.IsStopped)
        {
            return false; // the next owner checks again
        }
    }

    /// <returns>Whether the reaction is abandoned in this partition.</returns>
    private async Task<bool> CheckAsync(string reaction, PartitionFeed feed, Look look, CancellationToken token)
    {
        var records = engine.Progress.Storage.Progress;
        if (await records.ReadAsync(reaction, feed.Partition, token).ConfigureAwait(false) is not { IsRetired: false } state)
        {
            _established.Remove(reaction);
            return false;
        }
        var key = (reaction, feed.Partition);
        var isRolledOut = !_established.Contains(reaction);
        var watched = look.Watched[key] = _last?.Watched.GetValueOrDefault(key) ?? new(isRolledOut ? look.At : null);
        if (state.AbandonedAt is not null)
            return true;
        if (watched.RolledOutAt is { } since && Time.GetElapsedTime(since) < s_rollout)
            return false;
        if (!await watched.HasUnreadAsync(feed, state.Next, token).ConfigureAwait(false))
            return false;
        var marked = await records.ChangeAsync(reaction, feed.Partition, Mark, token).ConfigureAwait(false);
        return marked.AbandonedAt is not null;

        ProgressState Mark(ProgressState? found) =>
            found is { IsRetired: false } && found.Next == state.Next ? found with { AbandonedAt = feed.Head.Value } : found ?? state;
    }

    [LoggerMessage(1307, LogLevel.Warning, "The reaction or outlet '{Reaction}' {Problem}")]
    private static partial void LogAbandoned(ILogger logger, string reaction, string problem);

    /// <summary>What one step has found. Its collections do not change once it is published.</summary>
    private sealed record Look(long At, (long Heads, int Registered) Inputs)
    {
        public Dictionary<(string Reaction, PartitionId Partition), Backlog> Watched { get; } = [];

        public HashSet<ProjectionId> Abandoned { get; } = [];
    }

    /// <summary>The records that an unregistered reaction has not read in one partition.</summary>
    private sealed class Backlog(long? rolledOutAt)
    {
        /// <summary>The unread records before this offset have no events for reactions.</summary>
        private JournalOffset _searched;

        /// <summary>When it was noticed that another node has recorded the reaction; null if it is not new.</summary>
        public long? RolledOutAt => rolledOutAt;

        public async Task<bool> HasUnreadAsync(PartitionFeed feed, JournalOffset next, CancellationToken token)
        {
            _searched = next > _searched ? next : _searched;
            for (var end = feed.Head; _searched < end;)
            {
                var batch = await feed.ReadKeptAsync(_searched, RecordsAtOnce, token).ConfigureAwait(false);
                if (batch.Events.Any(s_audience.Gets))
                    return true;
                _searched = batch.Next;
                Job.Heartbeat();
            }
            return false;
        }
    }
}
