using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Finds what a rewind would repeat in a partition. See <see cref="RewindFinding"/> for the response.</summary>
internal sealed class PreviewRewindQuery(PartitionId partition, string reaction, RewindStart start)
    : RpcRequest<RewindFinding>(Number, partition)
{
    public const RpcKind Number = (RpcKind)77;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static PreviewRewindQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadText(), RewindStart.Read(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(reaction);
        start.Write(encoder);
    }

    public override async ValueTask<RewindFinding> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var projections = (BookProjections)owner.Projections;
        var run = await projections.Registry.RewindableAsync(reaction, Partition, mustBePaused: false, cancellationToken)
            .ConfigureAwait(false);
        return await new RewindSearch(run, projections.Progress, reaction).FindAsync(start, cancellationToken).ConfigureAwait(false);
    }

    public override RewindFinding ReadResponse(ref RecordDecoder decoder)
    {
        var share = decoder.ReadByte() == 0 ? null : new RewindShare(new(decoder.ReadVarint()), new(decoder.ReadVarint()),
            decoder.ReadVarint(), decoder.ReadByte() == 1, RewindWire.ReadAhead(ref decoder));
        return new(share, RewindWire.ReadPlace(ref decoder));
    }

    protected override void WriteResponse(RecordEncoder encoder, RewindFinding response)
    {
        encoder.WriteByte(response.Share is null ? (byte)0 : (byte)1);
        if (response.Share is { } share)
        {
            encoder.WriteVarint(share.Target.Value);
            encoder.WriteVarint(share.Handled.Value);
            encoder.WriteVarint(share.Events);
            encoder.WriteByte(share.IsTruncated ? (byte)1 : (byte)0);
            RewindWire.WriteAhead(encoder, share.Ahead);
        }
        RewindWire.WritePlace(encoder, response.Place);
    }
}

/// <summary>Moves a paused reaction back in a partition, or only checks that it can. Can be repeated.</summary>
/// <param name="partition">The partition.</param>
/// <param name="reaction">Its name, with the prefix.</param>
/// <param name="target">The first record to repeat.</param>
/// <param name="previewed">Its progress at the preview. With more, the rewind would repeat events that nobody has counted.</param>
/// <param name="ahead">The records from the target on that stay handled.</param>
/// <param name="step">What it does.</param>
internal sealed class RewindQuery(
    PartitionId partition, string reaction, JournalOffset target, JournalOffset previewed, IReadOnlyList<HandledRecord> ahead,
    RewindStep step)
    : ActionRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)78;

    public override bool Writes => step != RewindStep.Check;

    public override bool MayBeSlow => true;

    public static RewindQuery Read(ref RecordDecoder decoder) => new(
        new PartitionId(decoder.ReadCount()), decoder.ReadText(), new(decoder.ReadVarint()), new(decoder.ReadVarint()),
        RewindWire.ReadAhead(ref decoder), (RewindStep)decoder.ReadByte());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(reaction);
        encoder.WriteVarint(target.Value);
        encoder.WriteVarint(previewed.Value);
        RewindWire.WriteAhead(encoder, ahead);
        encoder.WriteByte((byte)step);
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var projections = (BookProjections)owner.Projections;
        var run = await projections.Registry.RewindableAsync(reaction, Partition, mustBePaused: true, cancellationToken)
            .ConfigureAwait(false);
        if (run.Handled > previewed)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{reaction}' has moved on in partition {Partition} since the preview. Preview the rewind again now that it is paused.");
        if (target < run.Handled)
            await RewindSearch.RequireReadableAsync(run.Feed, target, cancellationToken).ConfigureAwait(false);
        if (step == RewindStep.Check)
            return true;
        if (step == RewindStep.MoveWithSkipped)
            await SkippedEvents.ClearAsync(projections.Progress.Storage, run.Name, cancellationToken).ConfigureAwait(false);
        await run.RewindAsync(target, ahead, cancellationToken).ConfigureAwait(false);

        // An owner that is confirmed now has no successor that has read the progress before the change.
        await new ExtentRpc(Partition).ExecuteAsync(owner, cancellationToken).ConfigureAwait(false);
        return run.Feed.Stopped is { } replaced ? throw replaced : true;
    }
}

/// <summary>What a <see cref="RewindQuery"/> does. An owner of 0.6.0 knows no skipped events, and takes the last for the first.</summary>
internal enum RewindStep : byte
{
    /// <summary>Moves the reaction back.</summary>
    Move,

    /// <summary>Changes nothing.</summary>
    Check,

    /// <summary>Moves the reaction back, and forgets which events were skipped.</summary>
    MoveWithSkipped,
}
