using System.Diagnostics;
using Daybook.Projections;

namespace Daybook.Reactions;

// A ProjectionHost lists what it runs as writers. A side effect is started and gets its events through EffectBatches.
internal abstract partial class SideEffect : IProjectionWriter
{
    ProjectionId IProjectionWriter.Projection => Id;

    ValueTask<JournalOffset> IProjectionWriter.StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) =>
        throw new UnreachableException();

    ValueTask IProjectionWriter.ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken) => throw new UnreachableException();

    ValueTask IProjectionWriter.CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) => default;
}
