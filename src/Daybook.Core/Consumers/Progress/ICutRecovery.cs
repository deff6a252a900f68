namespace Daybook.Projections;

/// <summary>A feature's service that gets its consumers past truncated events. Both methods return where to continue.</summary>
internal interface ICutRecovery
{
    /// <summary>Advances a writer that has just started, if it can make up for the events.</summary>
    ValueTask<JournalOffset> RefillAsync(IEventFeed feed, IProjectionWriter writer, JournalOffset checkpoint, CancellationToken token);

    /// <summary>Passes over the events if a side effect does not need them.</summary>
    JournalOffset Pass(IEventFeed feed, ProjectionId effect, JournalOffset checkpoint);
}
