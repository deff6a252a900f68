using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Records that a consumer is paused or resumed, and returns the record's revision. Any owner can do that.</summary>
internal sealed class ChangePauseQuery(PartitionId partition, string consumer, bool pauses, string? reason)
    : RpcRequest<long>(Number, partition)
{
    public const RpcKind Number = (RpcKind)74;

    public override bool Writes => true;

    public static ChangePauseQuery Read(ref RecordDecoder decoder) => new(
        new PartitionId(decoder.ReadCount()), decoder.ReadText(), decoder.ReadByte() == 1,
        decoder.ReadText() is [_, ..] reason ? reason : null);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(consumer);
        encoder.WriteByte(pauses ? (byte)1 : (byte)0);
        encoder.WriteText(reason ?? "");
    }

    public override async ValueTask<long> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var projections = (BookProjections)owner.Projections;
        var coordinator = await projections.Progress.CoordinatorAsync(cancellationToken).ConfigureAwait(false);

        // A consumer that was removed from the application can still be resumed.
        if (pauses || (await PauseRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false)).Find(consumer) is null)
            await projections.Registry.FindPausableAsync(consumer, cancellationToken).ConfigureAwait(false);
        var changed = pauses
            ? await PauseRecord.AddAsync(coordinator, new(consumer, projections.Progress.Now, reason), cancellationToken)
                .ConfigureAwait(false)
            : await PauseRecord.RemoveAsync(coordinator, consumer, cancellationToken).ConfigureAwait(false);
        return changed.Revision;
    }

    public override long ReadResponse(ref RecordDecoder decoder) => decoder.ReadVarint();

    protected override void WriteResponse(RecordEncoder encoder, long response) => encoder.WriteVarint(response);
}

/// <summary>Waits until a consumer's runners on a partition follow a revision of the pauses.</summary>
internal sealed class FollowPauseQuery(PartitionId partition, string consumer, long revision) : ActionRpc(Number, partition)
{
    public const RpcKind Number = (RpcKind)75;

    public override bool Writes => false;

    public override bool Waits => true;

    public static FollowPauseQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadText(), decoder.ReadVarint());

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(consumer);
        encoder.WriteVarint(revision);
    }

    public override ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        FollowAsync(owner, cancellationToken, cancellationToken);

    /// <summary>A slow coordinator must not be interrupted in every attempt.</summary>
    public override async ValueTask PollAsync(LocalPartitionClient owner, RecordEncoder response, CancellationToken waitLimit) =>
        await FollowAsync(owner, CancellationToken.None, waitLimit).ConfigureAwait(false);

    /// <summary>An owner that is confirmed now has no successor that has read the record before the change.</summary>
    private async ValueTask<bool> FollowAsync(LocalPartitionClient owner, CancellationToken work, CancellationToken wait)
    {
        var pauses = ((BookProjections)owner.Projections).Progress.Pauses;
        var feed = owner.Router.OwnerOf(Partition).Feed;
        await pauses.ReachAsync(revision, work).ConfigureAwait(false);
        await owner.Router.Closing.EndsAsync(token => pauses.FollowedAsync(consumer, feed, token), wait).ConfigureAwait(false);
        await new ExtentRpc(Partition).ExecuteAsync(owner, work).ConfigureAwait(false);
        return feed.Stopped is { } replaced ? throw replaced : true;
    }
}

/// <summary>Lists the paused consumers, as the book has them stored.</summary>
internal sealed class ListPausesQuery(PartitionId partition) : RpcRequest<IReadOnlyList<PausedConsumer>>(Number, partition)
{
    public const RpcKind Number = (RpcKind)76;

    private const int LeastPauseBytes = 10;

    public override bool Writes => false;

    public static ListPausesQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override async ValueTask<IReadOnlyList<PausedConsumer>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var coordinator = await ((BookProjections)owner.Projections).Progress.CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        var record = await PauseRecord.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
        return [.. record.Consumers.Select(each => new PausedConsumer(each.Name, each.Since, each.Reason))];
    }

    public override IReadOnlyList<PausedConsumer> ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadList(LeastPauseBytes, static (ref decoder) => new PausedConsumer(
            decoder.ReadText(), new DateTimeOffset(decoder.ReadInt64(), TimeSpan.Zero), decoder.ReadText() is [_, ..] why ? why : null));

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyList<PausedConsumer> response) =>
        encoder.WriteList(response, static (encoder, paused) =>
        {
            encoder.WriteText(paused.Name);
            encoder.WriteInt64(paused.Since.UtcTicks);
            encoder.WriteText(paused.Reason ?? "");
        });
}
