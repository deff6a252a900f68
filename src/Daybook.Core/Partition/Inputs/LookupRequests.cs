using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Asks for the outcome of a command; null when the partition does not remember it.</summary>
internal sealed class OutcomeRequest(CommandId id) : Request<Outcome?>
{
    public CommandId Id { get; } = id;
}

/// <summary>Asks for the record of a command in the window, once that is durable; null if the window does not have it.</summary>
internal sealed class LocateRequest(CommandId id) : Request<Location?>
{
    public CommandId Id { get; } = id;
}

/// <summary>
/// Asks a participant of a committed transaction how far its journal must be read to see its part. Waits, like any reader of the streams,
/// until the participant has resolved it, and then until that is durable.
/// </summary>
internal sealed class ResolutionRequest(TransactionId transaction) : Request<JournalOffset>
{
    public TransactionId Transaction { get; } = transaction;
}

/// <summary>Has a snapshot of one stream written, even if its last one is recent; answers with its place, once it is durable.</summary>
internal sealed class SnapshotRequest(StreamId stream, AggregateModel model) : Request<Location>
{
    public StreamId Stream { get; } = stream;

    public AggregateModel Model { get; } = model;

    /// <summary>The outdated snapshot to replace, so that nothing is written if that has happened already; null to write anyway.</summary>
    public Location? Replaces { get; init; }

    /// <summary>What a load has just cost. The snapshot is then written only if it pays for itself and the state is cached.</summary>
    public LoadCost? Cost { get; init; }

    /// <summary>The error when its state cannot be written.</summary>
    public DaybookException Unsafe(DaybookException why) =>
        new(why.Code, $"No snapshot of stream '{Stream}' can be written, so its events cannot be deleted: {why.Message}", why);
}
