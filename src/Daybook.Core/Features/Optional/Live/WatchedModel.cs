using Daybook.Core.Consumers;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Wakes the watchers of one read model. One job follows the journals and notes the topics of their events. Another waits until the build
/// has those events, and wakes the watchers with these topics. When either fails, the watchers read anyway, and so meet the error or stay
/// current. Thread-safe.
/// </summary>
internal sealed class WatchedModel
{
    /// <summary>More reads at once would take the database's connections from other queries.</summary>
    private const int MostReads = 8;

    private static readonly TimeSpan s_betweenRounds = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_look = TimeSpan.FromSeconds(1);
    private static readonly EventFilter s_all = new() { IncludesEngineEvents = true, SkipsExpired = true };

    private readonly Lock _lock = new();
    private readonly Dictionary<Topic, HashSet<Watcher>> _byTopic = [];
    private readonly HashSet<Topic> _changed = [];
    private readonly HashSet<Watcher> _pending = [];
    private readonly Dictionary<PartitionId, Position> _unreached = [];
    private readonly ReadModels _models;
    private readonly Type _document;
    private readonly SilentChanges _silent;
    private readonly TimeProvider _time;
    private readonly Job _waking;
    private readonly Job _following;
    private volatile bool _hasTried;

    public WatchedModel(ReadModels models, Type document)
    {
        var scheduler = models.Plan.Scheduler;
        _models = models;
        _document = document;
        _time = scheduler.RunningClock(models.Opened().Time);
        _silent = new SilentChanges(models.Plan, _time);
        Reading = new AsyncLock(scheduler, MostReads);
        var jobs = models.Plan.Jobs ?? new JobSupervisor(scheduler, _time);
        var options = new JobOptions("live-results") { Instance = Name, Time = _time, Backoff = new(s_betweenRounds, s_look) };
        _waking = jobs.Start(options with { First = NextRun.WhenWoken }, WakeAsync, models.Closing.Token);
        _following = jobs.Start(options with { Name = "live-events" }, FollowAsync, models.Closing.Token);
    }

    /// <summary>The watchers take turns to read.</summary>
    public AsyncLock Reading { get; }

    private OpenProjection Projection => _models.Opened().Projections.First(each => each.Document == _document);

    private string Name => Projection.Writer.Projection.Name;

    /// <summary>The next round wakes it for its first read.</summary>
    public void Add(Watcher watcher)
    {
        lock (_lock)
        {
            foreach (var topic in watcher.Topics)
                (_byTopic.GetValueOrDefault(topic) ?? (_byTopic[topic] = [])).Add(watcher);
            _pending.Add(watcher);
        }
        _waking.Wake();
    }

    /// <returns>Whether it was the last one, which stops the jobs.</returns>
    public bool Remove(Watcher watcher)
    {
        lock (_lock)
        {
            _pending.Remove(watcher);
            foreach (var topic in watcher.Topics)
            {
                if (_byTopic.TryGetValue(topic, out var watchers) && watchers.Remove(watcher) && watchers.Count == 0)
                    _byTopic.Remove(topic);
            }
            if (_byTopic.Count > 0)
                return false;
        }
        _following.Stop();
        _waking.Stop();
        return true;
    }

    private async ValueTask<NextRun> FollowAsync(Job job, CancellationToken stop)
    {
        try
        {
            var (journals, models) = await _models.Store.TransactionsAsync(stop).ConfigureAwait(false);
            var reader = new BookReader(journals, models);
            var head = await reader.HeadAsync(stop).ConfigureAwait(false);
            Restart(head.Places.ToArray().Select((end, partition) => new Position(new(partition), end.Next.Plus(-1))));
            job.Progress.Idle();
            var session = reader.NewSession(ReadKind.Endless);
            await foreach (var batch in reader.ReadBatchesAsync(head, s_all, session, stop).ConfigureAwait(false))
                Note([.. batch.Events.Select(each => each.Recorded)]);
            return NextRun.Now;
        }
        catch when (!stop.IsCancellationRequested)
        {
            Restart([]);
            throw;
        }
    }

    /// <summary>What has happened before these positions is not known.</summary>
    private void Restart(IEnumerable<Position> ends)
    {
        _silent.Suspect(isRemoval: false);
        Note([Topic.Everything], ends.Where(end => end.Offset.Value >= 0));
        _hasTried = true;
        _waking.Wake();
    }

    private void Note(List<RecordedEvent> events)
    {
        var isRemoval = events.Exists(EngineEvents.IsNotice);
        if (isRemoval)
            _silent.Suspect(isRemoval);
        if ((isRemoval ? [Topic.Everything] : TopicsOf(events)) is { Count: > 0 } topics && Note(topics, [events[^1].Position]))
            _waking.Wake();
    }

    /// <returns>Whether a watcher has one of the topics.</returns>
    private bool Note(List<Topic> topics, IEnumerable<Position> positions)
    {
        lock (_lock)
        {
            _changed.UnionWith(topics.Where(_byTopic.ContainsKey));
            foreach (var position in positions)
                _unreached[position.Partition] = position;
            return _changed.Count > 0;
        }
    }

    private List<Topic> TopicsOf(List<RecordedEvent> events)
    {
        var projection = Projection;
        var audience = EventAudience.In(_models.Opened().Host.Context, Name);
        var keysOf = projection.State is not null || audience.Order is { FoldsConcurrently: true, HasLookups: false }
            ? projection.KeysOf
            : null;
        try
        {
            var decoded = BatchDecoder.Decode(
                audience.Narrow(new(default, default, events)), default, Name, _models.Decoder, static _ => false, static _ => false);
            return decoded.Poison is null ? [.. decoded.Events.SelectMany(each => Topic.OfEvent(each, keysOf))] : [Topic.Everything];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return [Topic.Everything]; // if the build fails in the same way, the reads report that
        }
    }

    private async ValueTask<NextRun> WakeAsync(Job job, CancellationToken stop)
    {
        if (!_hasTried)
            return NextRun.WhenWoken;
        using var late = new CancellationTokenSource(_models.Plan.Site.RequestTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
        Watcher[] woken = [];
        try
        {
            var gate = (await _models.GateOfAsync(Name, either.Token).ConfigureAwait(false))!;
            (woken, var positions) = Take(everything: await _silent.HaveHappenedAsync(gate, either.Token).ConfigureAwait(false));
            if (woken.Length > 0 && positions.Length > 0)
                await ReachAsync(gate, positions, either.Token).ConfigureAwait(false);
        }
        catch when (!stop.IsCancellationRequested)
        {
            woken = Take(everything: true).Watchers;
            Note([Topic.Everything], []); // again after the next success
            throw;
        }
        finally
        {
            Array.ForEach(woken, watcher => watcher.Wake());
        }
        await _models.Plan.Scheduler.DelayAsync(s_betweenRounds, _time, stop).ConfigureAwait(false);
        return _silent.AreExpected ? NextRun.After(s_look) : NextRun.WhenWoken;
    }

    private (Watcher[] Watchers, Position[] Positions) Take(bool everything)
    {
        lock (_lock)
        {
            foreach (var topic in everything ? [Topic.Everything] : _changed)
                _pending.UnionWith(_byTopic.GetValueOrDefault(topic) ?? []);
            Watcher[] due = [.. _pending];
            _pending.Clear();
            _changed.Clear();
            return (due, [.. _unreached.Values]);
        }
    }

    /// <summary>A current query alone could miss an event that is durable, but that its owner has not acknowledged yet.</summary>
    private async ValueTask ReachAsync(ReadModelGate gate, Position[] positions, CancellationToken token)
    {
        await Task.WhenAll(positions.Select(each => gate.Current.ReachAsync(BuildTarget.Record(each), token).AsTask()))
            .ConfigureAwait(false);
        lock (_lock)
        {
            foreach (var reached in positions.Where(each => _unreached[each.Partition] == each))
                _unreached.Remove(reached.Partition);
        }
    }
}
