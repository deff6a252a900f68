using System.Runtime.CompilerServices;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Reads the events that a redaction needs.</summary>
internal static class EventLookup
{
    /// <returns>Null if the stream has no such version.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the event was deleted.</exception>
    public static async ValueTask<RecordedEvent?> EventAtAsync(
        this IPartitionClient partitions, StreamId stream, long version, CancellationToken cancellationToken) =>
        await partitions.ReadEventsAsync(stream, new StreamVersion(version), ReadDirection.Backwards, cancellationToken)
            .FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false) is { } found && found.Version.Value == version ? found : null;

    /// <summary>The events of a stream that have not been deleted, newest first.</summary>
    public static IAsyncEnumerable<RecordedEvent> RemainingEventsAsync(
        this IPartitionClient partitions, StreamId stream, CancellationToken cancellationToken) =>
        partitions.ReadEventsAsync(stream, null, ReadDirection.Backwards, cancellationToken).UntilDeletedAsync(cancellationToken);

    /// <summary>Ends a backward read at the first event that was deleted.</summary>
    public static async IAsyncEnumerable<RecordedEvent> UntilDeletedAsync(
        this IAsyncEnumerable<RecordedEvent> backwards, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var events = backwards.GetAsyncEnumerator(cancellationToken);
        await using var disposing = events.ConfigureAwait(false);
        while (await HasNextAsync().ConfigureAwait(false))
            yield return events.Current;

        async ValueTask<bool> HasNextAsync()
        {
            try
            {
                return await events.MoveNextAsync().ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                return false;
            }
        }
    }
}

/// <summary>Finds the partition that has the outcome of an event's command. Only 0.3.0 asks, when it plans a redaction.</summary>
/// <param name="position">The position of the event.</param>
internal sealed class OutcomePartitionQuery(Position position) : RpcRequest<PartitionId>(Number, position.Partition)
{
    public const RpcKind Number = (RpcKind)102;

    public override bool Writes => false;

    public static OutcomePartitionQuery Read(ref RecordDecoder decoder) => new(SentOutcome.ReadPosition(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(position.Offset.Value);
    }

    public override async ValueTask<PartitionId> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var entry = await owner.Router.OwnerOf(Partition).Journal.ReadAsync(position.Offset, position.Offset.Plus(1), cancellationToken)
            .FirstAsync(cancellationToken).ConfigureAwait(false);
        return entry.RecordAt(position.Offset) is { Step: TransactionStep.Committed } commit ? commit.Transaction.Coordinator : Partition;
    }

    public override PartitionId ReadResponse(ref RecordDecoder decoder) => new(decoder.ReadCount());

    protected override void WriteResponse(RecordEncoder encoder, PartitionId response) => encoder.WriteVarint(response.Value);
}
