using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Rpc;

/// <summary>Decodes the requests that areas above this one declare: operators' queries that run on the owner of a partition.</summary>
internal static class OwnerQueries
{
    private static readonly Dictionary<RpcKind, ModelReader> s_readers = [];

    public delegate RpcRequest Reader(ref RecordDecoder decoder);

    public delegate RpcRequest ModelReader(ref RecordDecoder decoder, BookModel model);

    /// <summary>Not thread-safe: call it from a module initializer.</summary>
    public static void Register(RequestType type) => s_readers.Add(type.Kind, type.Read);

    /// <inheritdoc cref="Register(RequestType)"/>
    public static void Register(RpcKind kind, Reader reader) => Register(new(kind, reader));

    /// <returns>Null for a kind that this version does not know.</returns>
    public static RpcRequest? Read(RpcKind kind, ref RecordDecoder decoder, BookModel model) =>
        s_readers.GetValueOrDefault(kind)?.Invoke(ref decoder, model);
}

/// <summary>The number of a request on the network, and its decoder.</summary>
internal sealed record RequestType(RpcKind Kind, OwnerQueries.ModelReader Read)
{
    public RequestType(RpcKind kind, OwnerQueries.Reader read) : this(kind, (ref RecordDecoder decoder, BookModel _) => read(ref decoder))
    {
    }
}
