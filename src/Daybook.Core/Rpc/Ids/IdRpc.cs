using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>A request about one command id. A command in flight waits for it, so it bypasses the admission limit and any pause of new
/// requests.</summary>
internal abstract class IdRpc<TResponse>(RpcKind kind, PartitionId partition) : RpcRequest<TResponse>(kind, partition)
{
    /// <summary>Runs it in the process that owns the partition.</summary>
    public abstract ValueTask<TResponse> RunAsync(PartitionRouter router);

    public sealed override ValueTask<TResponse> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        RunAsync(owner.Router);
}
