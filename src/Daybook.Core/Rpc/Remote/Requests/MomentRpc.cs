using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>The states of several aggregates at one moment. Each may arrive as a <see cref="ForeignState"/>.</summary>
internal sealed class MomentRpc(PartitionId partition, Target[] targets) : RpcRequest<StreamState[]>(RpcKind.Moment, partition)
{
    private const int LeastStreamBytes = 2;

    /// <summary>Less than a network drops.</summary>
    private const int MaxResponseBytes = 64 * 1024 * 1024;

    public override bool Writes => false;

    public override RequestClass Class => RequestClass.Application;

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: no aggregate has such streams here.</exception>
    public static MomentRpc Read(ref RecordDecoder decoder, BookModel model)
    {
        var (partition, targets) = (new PartitionId(decoder.ReadCount()), new Target[decoder.ReadCountOf(LeastStreamBytes)]);
        for (var i = 0; i < targets.Length; i++)
        {
            var stream = decoder.ReadStream();
            targets[i] = new Target(stream, model.KnownAggregateOf(stream), Required: false);
        }
        return targets is [] || RequestCheck.Doubled(targets) is not null // a repeated stream would wait for its own lock
            ? throw new DaybookException(ErrorCode.Corrupted,
                "A read from another process names no aggregate, or names the same one twice.")
            : new MomentRpc(partition, targets);
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteList(targets, static (encoder, target) => encoder.WriteText(target.Stream.Value));
    }

    public override ValueTask<StreamState[]> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.ReadStatesAsync(targets, cancellationToken);

    public override StreamState[] ReadResponse(ref RecordDecoder decoder)
    {
        var states = new StreamState[targets.Length];
        for (var i = 0; i < states.Length; i++)
        {
            var (model, version) = (targets[i].Model, decoder.ReadVarint());
            states[i] = new StreamState(model.Form.Open(SentState.ReadResponse(ref decoder, model)), version);
        }
        return states;
    }

    protected override void WriteResponse(RecordEncoder encoder, StreamState[] response)
    {
        for (var i = 0; i < response.Length; i++)
        {
            encoder.WriteVarint(response[i].Version);
            SentState.WriteResponse(encoder, targets[i].Model, targets[i].Model.Form.Keep(response[i].State));
            if (encoder.Length > MaxResponseBytes)
                throw new DaybookException(ErrorCode.TooLarge,
                    $"The states of these {targets.Length} aggregates exceed {MaxResponseBytes >> 20} MiB, which is the most that " +
                    "can be sent to another process. Read fewer at once.");
        }
    }
}
