namespace Daybook.Core.Partition;

/// <summary>Asks which streams others wait for.</summary>
internal sealed class LockWaitsRequest() : InspectRequest<IReadOnlyList<LockWait>>(partition => partition.LockWaits());

/// <summary>A stream that requests wait for.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Holder">What holds it, for people.</param>
/// <param name="Waiting">How many wait.</param>
internal sealed record LockWait(StreamId Stream, string Holder, int Waiting);
