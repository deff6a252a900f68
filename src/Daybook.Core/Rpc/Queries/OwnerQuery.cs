using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>
/// An operator's query or action that only the owner of a partition can run. It carries its own work and its wire format, so all of them
/// share <see cref="IPartitionClient.QueryAsync"/>.
/// </summary>
internal abstract class OwnerQuery<TResponse>(RpcKind kind, PartitionId partition) : RpcRequest<TResponse>(kind, partition)
{
    /// <summary>Whether the query is sent on to the next owner when the partition leaves this process while it runs.</summary>
    public virtual bool FollowsOwner => true;
}

/// <summary>Decodes the owner queries that areas above this one declare.</summary>
internal static class OwnerQueries
{
    private static readonly Dictionary<RpcKind, Reader> s_readers = [];

    public delegate RpcRequest Reader(ref RecordDecoder decoder);

    /// <summary>Not thread-safe: call it from a module initializer.</summary>
    public static void Register(RpcKind kind, Reader reader) => s_readers.Add(kind, reader);

    /// <returns>Null for a kind that this version does not know.</returns>
    public static RpcRequest? Read(RpcKind kind, ref RecordDecoder decoder) => s_readers.GetValueOrDefault(kind)?.Invoke(ref decoder);
}
