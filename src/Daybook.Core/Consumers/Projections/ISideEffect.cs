using System.Diagnostics;

namespace Daybook.Projections;

/// <summary>A reaction, an outlet or the sender of timers, as a host runs it. The host lists it among its writers, but its own
/// <see cref="BatchSource"/> starts it and gives it the events.</summary>
internal interface ISideEffect : IProjectionWriter
{
    /// <summary>The name without its prefix.</summary>
    string Name { get; }

    /// <summary>The name of its runners' jobs.</summary>
    string JobName { get; }

    BatchSource BatchesOf(RunnerSetup setup);

    ValueTask<JournalOffset> IProjectionWriter.StartAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) =>
        throw new UnreachableException();

    ValueTask IProjectionWriter.ApplyAsync(ProjectionBatch batch, CancellationToken cancellationToken) => throw new UnreachableException();

    ValueTask IProjectionWriter.CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken) => default;
}
