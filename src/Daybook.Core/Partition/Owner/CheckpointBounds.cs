using Daybook.Projections;

namespace Daybook.Core.Partition;

/// <summary>
/// How far the checkpoints of a partition can be. One that this owner has not seen yet was written by an earlier owner, so it cannot lie
/// beyond the takeover, however much the journal has grown while its sink was down. If it does, the journal has lost its end.
/// </summary>
internal sealed class CheckpointBounds(IEventFeed feed)
{
    private readonly Lock _lock = new();
    private readonly HashSet<(ProjectionId Projection, int Build)> _accepted = [];

    /// <summary>The highest checkpoint that a writer can have on a feed.</summary>
    public static JournalOffset Of(IProjectionWriter writer, IEventFeed feed) =>
        feed is PartitionFeed owned ? owned.Bounds.Of(writer) : feed.Head;

    /// <summary>The highest checkpoint that a writer can have.</summary>
    public JournalOffset Of(IProjectionWriter writer)
    {
        lock (_lock)
            return _accepted.Contains((writer.Projection, writer.Build)) ? feed.Head : feed.TakenOverAt;
    }

    /// <summary>Checks the checkpoint that a writer has started at. Call it before the writer applies anything.</summary>
    /// <returns>Null if it is possible; otherwise the bound that it exceeds.</returns>
    public JournalOffset? Check(IProjectionWriter writer, JournalOffset checkpoint)
    {
        if (Of(writer) is var bound && checkpoint > bound)
            return bound;
        lock (_lock)
            _accepted.Add((writer.Projection, writer.Build));
        return null;
    }
}
