using System.Diagnostics;
using Daybook.Projections;

namespace Daybook.Reactions;

// A ProjectionHost lists what it runs as writers. Of a side effect it uses only the name and the flush.
internal abstract partial class SideEffect : IProjectionWriter
{
    ProjectionId IProjectionWriter.Projection => Id;

    ValueTask<JournalOffset> IProjectionWriter.StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) =>
        throw new UnreachableException();

    ValueTask IProjectionWriter.ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken) => throw new UnreachableException();

    ValueTask IProjectionWriter.CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) =>
        throw new UnreachableException();
}
