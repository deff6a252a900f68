using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Reads several aggregates at one moment. It is locked and confirmed like a transaction, and records nothing.</summary>
/// <param name="targets">The aggregates, each once. The partition of the first one coordinates.</param>
internal sealed class MomentRequest(Target[] targets) : Request<Moment>
{
    public Target[] Targets { get; } = targets;

    /// <summary>The query that runs on the states and may look up more; null for a plain read. It has the result afterwards.</summary>
    public WriteRequest? Query { get; init; }

    protected override RequestClass Class => RequestClass.Application;
}

/// <summary>The states that some streams had while all of them were locked.</summary>
/// <param name="States">In the order of the request's targets, and in the form in which states are kept.</param>
/// <param name="Unconfirmed">The participants that answered before their entries were durable, as they do on an ordered store. No client
/// may see the states before each of them has answered a <see cref="ConfirmRequest"/>.</param>
internal readonly record struct Moment(StreamState[] States, (PartitionId Partition, Epoch Epoch)[] Unconfirmed)
{
    /// <summary>Which aggregate a query requires and does not find; null for none.</summary>
    public Rejection? NotFound { get; init; }
}

/// <summary>Is answered when everything that an owner has decided so far is durable. It fails if another owner gets it.</summary>
/// <param name="epoch">The owner's epoch.</param>
internal sealed class ConfirmRequest(Epoch epoch) : Request<bool>
{
    public Epoch Epoch { get; } = epoch;
}
