using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>A query of the application. It travels like a command, and runs where its first aggregate is. The response is its result in
/// the stored form, or null.</summary>
internal sealed class QueryRpc(WriteRpc sent) : RpcRequest<byte[]?>(RpcKind.Query, sent.Partition)
{
    private const int MaxResponseBytes = 64 * 1024 * 1024;

    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    public override IntroductionRpc? Introduction() => sent.Introduction();

    public override void Write(RecordEncoder encoder) => sent.Write(encoder);

    public override async ValueTask<byte[]?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var query = sent.Request;
        if (query is not { Binding.IsQuery: true, Expected.IsAny: true } || RequestCheck.Doubled(query.All ?? []) is not null)
            throw new DaybookException(ErrorCode.Corrupted, "A query from another process is malformed.");
        await sent.RequireKeptAsync(owner, cancellationToken).ConfigureAwait(false);
        sent.RequireSameFirst(owner);
        query.BeginAttempt();
        try
        {
            var (_, moment) = await owner.ReadMomentAsync(new(query.All!) { Query = query }, cancellationToken).ConfigureAwait(false);
            return moment.NotFound is { } absent
                ? throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The query '{query.Name}' failed: {absent.Detail} To allow that, make the parameter nullable, or call Find.")
                : ((EventData?)query.Result)?.Data.ToArray();
        }
        catch (DaybookException) when (query.IsComplete)
        {
            await query.Task.ConfigureAwait(false); // its method did not return, and must not be tried on the next owner
            throw;
        }
    }

    public override byte[]? ReadResponse(ref RecordDecoder decoder) => decoder.ReadByte() == 0 ? null : decoder.ReadBlock().ToArray();

    protected override void WriteResponse(RecordEncoder encoder, byte[]? response)
    {
        if (response?.Length > MaxResponseBytes)
            throw new DaybookException(ErrorCode.TooLarge, $"The result of the query exceeds {MaxResponseBytes >> 20} MiB. Return less.");
        encoder.WriteByte(response is null ? (byte)0 : (byte)1);
        var place = encoder.BeginLength();
        encoder.WriteRaw(response);
        encoder.EndLength(place);
    }
}
