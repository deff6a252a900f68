using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>
/// How far the checkpoints of a partition can be. A consumer applies nothing before an owner has accepted its checkpoint. So a checkpoint
/// cannot lie beyond the first takeover since it was last accepted, however much the journal has grown while its sink was down. If it
/// does, the journal has lost its end. The manifest passes that offset from owner to owner.
/// </summary>
internal sealed class CheckpointBounds(PartitionFeed feed, Journal? journal, Scheduler scheduler)
{
    private static readonly Dictionary<string, JournalOffset> s_none = [];

    private readonly Lock _lock = new();
    private readonly AsyncLock _writing = new(scheduler);
    private readonly Dictionary<string, JournalOffset> _bounds = new(journal?.Manifest.Unchecked ?? s_none);
    private readonly HashSet<string> _passed = [];
    private readonly HashSet<(ProjectionId Projection, int Build)> _accepted = [];

    /// <summary>Null if the feed does not come from the owner of a partition.</summary>
    public static CheckpointBounds? On(IEventFeed feed) => (feed as PartitionFeed)?.Bounds;

    /// <summary>
    /// Records the bounds of a new owner's consumers, before it accepts a command. Other names are dropped, because those consumers may
    /// run where no owner checks them.
    /// </summary>
    public static ValueTask RecordAsync(Journal journal, IReadOnlyCollection<string> consumers, CancellationToken cancellationToken)
    {
        var (earlier, end) = (journal.Manifest.Unchecked ?? s_none, journal.RecoveredNext);
        var bounds = consumers.ToDictionary(name => name, name => earlier.TryGetValue(name, out var bound) && bound < end ? bound : end);
        return bounds.SequenceEqual(earlier) ? default : journal.SetUncheckedAsync(bounds, cancellationToken);
    }

    /// <summary>The highest checkpoint that a writer can have.</summary>
    public JournalOffset Of(IProjectionWriter writer) => Of(writer.Projection, writer.Build);

    /// <summary>The highest checkpoint that a consumer can have.</summary>
    public JournalOffset Of(ProjectionId consumer, int build)
    {
        lock (_lock)
        {
            return _accepted.Contains((consumer, build)) ? feed.Head
                : _bounds.GetValueOrDefault(consumer.Name, feed.TakenOverAt);
        }
    }

    /// <summary>Allows the offset at which the book itself starts a side effect, whatever its sink has.</summary>
    public void Allow(ProjectionId consumer, JournalOffset start)
    {
        lock (_lock)
        {
            if (_bounds.TryGetValue(consumer.Name, out var bound) && start > bound)
                _bounds[consumer.Name] = start < feed.TakenOverAt ? start : feed.TakenOverAt;
        }
    }

    /// <summary>Checks the checkpoint that a writer has started at. Await it before the writer applies anything.</summary>
    /// <returns>Null if it is possible; otherwise the bound that it exceeds.</returns>
    /// <exception cref="DaybookException">The coordinator failed, or the owner is gone.</exception>
    public ValueTask<JournalOffset?> CheckAsync(IProjectionWriter writer, JournalOffset checkpoint, CancellationToken cancellationToken) =>
        CheckAsync(writer.Projection, writer.Build, checkpoint, cancellationToken);

    /// <summary>The same for any consumer.</summary>
    public async ValueTask<JournalOffset?> CheckAsync(
        ProjectionId consumer, int build, JournalOffset checkpoint, CancellationToken cancellationToken)
    {
        if (Of(consumer, build) is var bound && checkpoint > bound)
            return bound;
        if (Pass(consumer))
            await RemovePassedAsync(consumer.Name, cancellationToken).ConfigureAwait(false);
        lock (_lock)
            _accepted.Add((consumer, build));
        return null;
    }

    /// <returns>Whether the manifest had a bound for the consumer when this owner began.</returns>
    private bool Pass(ProjectionId consumer)
    {
        lock (_lock)
        {
            _passed.Add(consumer.Name);
            return _bounds.ContainsKey(consumer.Name);
        }
    }

    /// <summary>Removes a consumer from the manifest. Those that pass during one write share the next.</summary>
    private async ValueTask RemovePassedAsync(string consumer, CancellationToken cancellationToken)
    {
        using var turn = await _writing.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (!feed.IsStopped && journal?.Manifest.Unchecked is { } recorded && recorded.ContainsKey(consumer))
        {
            Dictionary<string, JournalOffset> left;
            lock (_lock)
                left = recorded.Where(each => !_passed.Contains(each.Key)).ToDictionary();
            try
            {
                await journal.SetUncheckedAsync(left, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
            {
                feed.Fenced?.Invoke(e);
                throw Gone(e);
            }
        }
        if (feed.IsStopped) // a promotion may have copied the manifest before the write
            throw Gone(null);
    }

    private DaybookException Gone(Exception? why) => new(ErrorCode.NotOwner, $"Partition {feed.Partition} has lost its owner here.", why);
}
