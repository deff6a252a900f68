using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>What a <see cref="ClaimStepQuery"/> asks for. The numbers are sent.</summary>
internal enum ClaimStep : byte
{
    /// <summary>See <see cref="ClaimSteps.SettleAsync"/>.</summary>
    Settle = 1,

    /// <summary>See <see cref="ClaimSteps.FindAsync"/>.</summary>
    Find = 2,

    /// <summary>See <see cref="ClaimSwitch.Start"/>.</summary>
    Start = 3,
}

/// <summary>Has the owner of a partition take a step of the <see cref="ClaimSwitch"/>. It is sent from level 0.7.0 on. The response has the
/// categories that were found.</summary>
internal sealed class ClaimStepQuery(PartitionId partition, ClaimStep step) : RpcRequest<string[]>(Number, partition)
{
    public const RpcKind Number = (RpcKind)150;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static ClaimStepQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), (ClaimStep)decoder.ReadByte());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte((byte)step);
    }

    public override ValueTask<string[]> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(TakeAsync, owner, cancellationToken);

    public override string[] ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadText().Split('\n', StringSplitOptions.RemoveEmptyEntries);

    protected override void WriteResponse(RecordEncoder encoder, string[] response) => encoder.WriteText(string.Join('\n', response));

    private async ValueTask<string[]> TakeAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var here = owner.Router.OwnerOf(Partition);
        var steps = owner.Features.Get<ClaimSteps>();
        if (step == ClaimStep.Find)
            return await steps.FindAsync(here, onlyFormer: false, cancellationToken).ConfigureAwait(false);
        if (step == ClaimStep.Settle)
            await steps.SettleAsync(here, cancellationToken).ConfigureAwait(false);
        else
            owner.Features.Get<ClaimSwitch>().Start();
        return [];
    }
}
