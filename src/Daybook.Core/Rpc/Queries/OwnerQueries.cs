using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>Decodes the requests that areas above this one declare: operators' queries that run on the owner of a partition.</summary>
internal static class OwnerQueries
{
    private static readonly Dictionary<RpcKind, Reader> s_readers = [];

    public delegate RpcRequest Reader(ref RecordDecoder decoder);

    /// <summary>Not thread-safe: call it from a module initializer.</summary>
    public static void Register(RpcKind kind, Reader reader) => s_readers.Add(kind, reader);

    /// <returns>Null for a kind that this version does not know.</returns>
    public static RpcRequest? Read(RpcKind kind, ref RecordDecoder decoder) => s_readers.GetValueOrDefault(kind)?.Invoke(ref decoder);
}
