using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook;

/// <summary>Tries the read models of a node. In a spread book, it also finds what the nodes compare about them.</summary>
internal sealed class SinkProbe(ReadModels readModels, PartitionServices services) : INodeDependency
{
    public string Name => "read models";

    /// <summary>The names of the database and schema; null if the sink is not shared, or they are not known.</summary>
    public string? Location { get; private set; }

    /// <summary>The mark that was last seen in the sink; null before this node has stored its own.</summary>
    public Guid? Mark { get; private set; }

    /// <summary>Checkpoints have connections of their own. Busy queries or projections would follow the partitions to any node.</summary>
    public async Task CheckAsync(ICoordinator records, CancellationToken cancellationToken)
    {
        await readModels.Opening.TriedAsync(cancellationToken).ConfigureAwait(false);
        if (readModels.Opened() is not { Projections: [{ Writer: var writer }, ..], Sink: IRollbackAwareSink sink })
            return;
        await sink.ReadCheckpointsAsync([new(writer.Projection, writer.Build, default)], cancellationToken).ConfigureAwait(false);
        await RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A node that joins replaces the mark, because a copy of the sink has the old one too.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (services.Ownership.IsWhole || readModels.Opened().Sink is not ILocatedSink sink)
            return;
        Location ??= await sink.LocateAsync(cancellationToken).ConfigureAwait(false);
        if (Mark is null || await sink.ReadMarkAsync(cancellationToken).ConfigureAwait(false) is not { } mark)
            await sink.WriteMarkAsync(mark = services.Scheduler.NewId(), cancellationToken).ConfigureAwait(false);
        Mark = mark;
    }
}
