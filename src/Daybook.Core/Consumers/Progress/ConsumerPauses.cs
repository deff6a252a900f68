using System.Globalization;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Projections;

/// <summary>
/// The pauses of a book as this process knows them, and the runners that follow them. An owner reads the record at its takeover, and is
/// told of each change. So the process polls only while something is paused, or while it has a stand-in, which nobody tells. Thread-safe.
/// </summary>
internal sealed partial class ConsumerPauses(Opening<StoredBook> storage, JobSupervisor jobs, ILogger logger, CancellationToken closing)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Signal _changed = new(jobs.Scheduler);
    private readonly Signal _left = new(jobs.Scheduler);
    private readonly HashSet<Follower> _followers = [];
    private volatile PauseRecord _record = PauseRecord.None;

    /// <summary>Why the record cannot be read. Every consumer then counts as paused, because any may be.</summary>
    private volatile string? _damage;
    private int _standIns;
    private bool _isPolling;

    /// <summary>For the health check.</summary>
    public IEnumerable<KeyValuePair<string, object>> Findings => _damage is { } damage
        ? [KeyValuePair.Create("list of pauses", (object)$"cannot be read, so projections, reactions and outlets wait. {damage}")]
        : _record.Consumers.Select(each => KeyValuePair.Create($"consumer {each.Name}", (object)ProblemOf(each)));

    /// <summary>The paused consumers, including those that this process does not run.</summary>
    public IEnumerable<string> Names => _record.Consumers.Select(each => each.Name);

    private bool MustPoll => _record.Consumers.Count > 0 || _damage is not null || _standIns > 0;

    public bool IsPaused(string consumer) => _damage is not null || _record.Find(consumer) is not null;

    /// <returns>Sentences for a status; null if the consumer is not paused.</returns>
    public string? WhyPaused(string consumer) => _damage is { } damage ? $"It may have been paused. {damage}"
        : _record.Find(consumer) is { } pause ? $"It {ProblemOf(pause)}"
        : null;

    /// <summary>Reads the record. One that is damaged does not fail the call, because commands must not depend on it.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var book = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            Adopt(await PauseRecord.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false), damage: null);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat)
        {
            Adopt(PauseRecord.None, e.Message);
        }
    }

    /// <summary>Reads the record, unless this process has that revision or a later one.</summary>
    public async Task ReachAsync(long revision, CancellationToken cancellationToken)
    {
        if (_record.Revision < revision)
            await RefreshAsync(cancellationToken).ConfigureAwait(false);
        if (_record.Revision < revision)
            throw new DaybookException(ErrorCode.Unavailable, _damage ?? "This process has not seen the latest pause yet. Try again.");
    }

    /// <summary>Waits until the runners of a consumer on a feed follow what this process knows.</summary>
    public async ValueTask FollowedAsync(string consumer, IEventFeed feed, CancellationToken cancellationToken)
    {
        await _left.WaitForAsync(AllFollow, cancellationToken).ConfigureAwait(false);

        bool AllFollow()
        {
            lock (_lock)
                return !_followers.Any(each => each.Consumer == consumer && each.Feed == feed && each.IsOutdated);
        }
    }

    /// <summary>Notes a runner until the result is disposed. It must not start if it is outdated by then.</summary>
    public Follower Enter(string consumer, IEventFeed feed, bool isPaused, bool isStandIn)
    {
        var follower = new Follower(this, consumer, feed, isPaused, isStandIn);
        lock (_lock)
        {
            _followers.Add(follower);
            _standIns += isStandIn ? 1 : 0;
        }
        PollIfNeeded();
        return follower;
    }

    /// <summary>Continues a sentence that begins with the consumer.</summary>
    private static string ProblemOf(StoredPause pause) =>
        $"has been paused since {pause.Since.ToString("u", CultureInfo.InvariantCulture)}" +
        $"{(pause.Reason is null ? "" : $" ({pause.Reason})")}, and holds back retention. " +
        $"Call Admin.ResumeConsumerAsync(\"{pause.Name}\") to let it continue.";

    private void Adopt(PauseRecord read, string? damage)
    {
        PauseRecord before, now;
        lock (_lock)
        {
            before = _record;
            if (read.Revision <= before.Revision && damage == _damage)
                return;
            _record = now = read.Revision > before.Revision ? read : before;
            _damage = damage;
        }
        foreach (var pause in now.Consumers.Where(each => before.Find(each.Name) is null))
            LogPaused(logger, pause.Name, ProblemOf(pause));
        foreach (var pause in before.Consumers.Where(each => now.Find(each.Name) is null))
            LogResumed(logger, pause.Name);
        _changed.Raise();
        _left.Raise();
        PollIfNeeded();
    }

    private void Leave(Follower follower, bool isStandIn)
    {
        lock (_lock)
            _standIns -= _followers.Remove(follower) && isStandIn ? 1 : 0;
        _left.Raise();
    }

    private void PollIfNeeded()
    {
        lock (_lock)
        {
            if (_isPolling || !MustPoll)
                return;
            _isPolling = true;
        }
        jobs.Start(new("pause-watch") { First = NextRun.After(s_interval), Backoff = new(s_interval, s_interval) }, StepAsync, closing);
    }

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken stop)
    {
        await RefreshAsync(stop).ConfigureAwait(false);
        lock (_lock)
            return (_isPolling = MustPoll) ? NextRun.After(s_interval) : NextRun.Done;
    }

    [LoggerMessage(1308, LogLevel.Warning, "The consumer '{Consumer}' {Problem}")]
    private static partial void LogPaused(ILogger logger, string consumer, string problem);

    [LoggerMessage(1309, LogLevel.Information, "The consumer '{Consumer}' was resumed")]
    private static partial void LogResumed(ILogger logger, string consumer);

    /// <summary>A runner that was made either paused or not, and is replaced when that changes.</summary>
    internal sealed class Follower(ConsumerPauses pauses, string consumer, IEventFeed feed, bool isPaused, bool isStandIn) : IDisposable
    {
        public string Consumer => consumer;

        public IEventFeed Feed => feed;

        public bool IsOutdated => pauses.IsPaused(consumer) != isPaused;

        public ValueTask OutdatedAsync(CancellationToken cancellationToken) =>
            pauses._changed.WaitForAsync(() => IsOutdated, cancellationToken);

        public void Dispose() => pauses.Leave(this, isStandIn);
    }
}
