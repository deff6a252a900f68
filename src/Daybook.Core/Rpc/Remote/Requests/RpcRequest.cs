using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>The kinds of requests; the numbers cross the network. 14 to 16, and 64 and above, belong to <see cref="OwnerQueries"/>.
/// Never reuse a number. 102 is retired.</summary>
internal enum RpcKind : byte
{
    Write = 1,
    Outcome = 2,
    Transaction = 3,
    Resolution = 4,
    State = 5,
    Events = 6,
    Projected = 7,
    Truncation = 8,
    Agreement = 9,
    Range = 10,
    Feed = 11,
    Streams = 12,
    Subscription = 13,
    InDoubt = 17,
    Naming = 18,
    History = 19,
    Moment = 20,
    Extent = 24,
    Steps = 25,
    Atomic = 28,
    IdSurvey = 29,
    RecordedCommand = 30,
    Bound = 31,
    OrderedBuild = 32,
    Turn = 33,
    LastRemoval = 34,
    Barrier = 35,
    Introduction = 36,
    Branch = 37,
    OwnerBounds = 38,
    OwnerSteps = 39,
    Lead = 40,
    AsOf = 41,
    DatedRecords = 42,
    BuildStatuses = 43,
    Claim = 44,
    Claimant = 45,
    ClaimingSurvey = 46,
    Query = 47,
    SharedWait = 48,
    SnapshotState = 49,
    Ends = 50,
    Reach = 51,
    EventShapes = 57,
}

/// <summary>A request to the owner of a partition in another process. Each kind defines its wire format and that of its response.</summary>
internal abstract class RpcRequest(RpcKind kind, PartitionId partition)
{
    public RpcKind Kind => kind;

    /// <summary>The partition whose owner can respond.</summary>
    public PartitionId Partition => partition;

    /// <summary>Whether it may change anything. Only then is it in doubt when no response comes; a read fails as transient. Neither value
    /// is a safe default.</summary>
    public abstract bool Writes { get; }

    /// <summary>Which bound of its sender it counts against.</summary>
    public virtual RequestClass Class => RequestClass.Engine;

    /// <summary>Whether the response comes only after something has happened, however long that takes:
    /// it is asked again until then.</summary>
    public virtual bool Waits => false;

    /// <summary>Whether the work for the response may take longer than an attempt. It is then sent with a ticket, and the owner keeps
    /// working between attempts (<see cref="SlowResponses"/>).</summary>
    public virtual bool MayBeSlow => false;

    /// <summary>Whether the request is sent on to the next owner when the partition leaves this process while it runs.</summary>
    public virtual bool FollowsOwner => true;

    /// <summary>Whether a request has failed because its receiver runs an earlier release, which does not know it.</summary>
    public static bool IsUnknownKind(DaybookException error) =>
        error.Code == ErrorCode.Corrupted && error.Message.Contains("its kind is", StringComparison.Ordinal);

    /// <summary>Describes the application's types that the request carries; null if it has none.</summary>
    public virtual IntroductionRpc? Introduction() => null;

    /// <summary>The only argument besides the partition, if that is a text; otherwise null.</summary>
    protected virtual string? Argument => null;

    /// <summary>Writes the arguments. Most requests begin with the partition.</summary>
    public virtual void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(partition.Value);
        if (Argument is { } text)
            encoder.WriteText(text);
    }

    /// <summary>Runs the request on the owner and writes the response.</summary>
    public abstract ValueTask AnswerAsync(LocalPartitionClient owner, RecordEncoder response, CancellationToken cancellationToken);

    /// <summary>Answers a request that <see cref="Waits"/>, until a token ends the wait. Override it where work follows the wait: work
    /// that the token cancels starts from the beginning with each attempt.</summary>
    public virtual ValueTask PollAsync(LocalPartitionClient owner, RecordEncoder response, CancellationToken waitLimit) =>
        AnswerAsync(owner, response, waitLimit);
}

/// <summary>A request with the type of its response.</summary>
internal abstract class RpcRequest<TResponse>(RpcKind kind, PartitionId partition) : RpcRequest(kind, partition)
{
    public abstract ValueTask<TResponse> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken);

    public abstract TResponse ReadResponse(ref RecordDecoder decoder);

    public sealed override async ValueTask AnswerAsync(
        LocalPartitionClient owner, RecordEncoder response, CancellationToken cancellationToken) =>
        WriteResponse(response, await ExecuteAsync(owner, cancellationToken).ConfigureAwait(false));

    protected abstract void WriteResponse(RecordEncoder encoder, TResponse response);
}
