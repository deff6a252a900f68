using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Answers what other processes ask of the partitions that are owned here.</summary>
/// <param name="models">Knows the commands and states that are named.</param>
/// <param name="book">The id of the book; throws a transient error while it is not known.</param>
/// <param name="owners">The partitions of this process.</param>
/// <param name="arrived">Waits for the owner of a partition that is being taken over here, up to a limit.</param>
/// <param name="time">Ends waits.</param>
/// <param name="log">Gets the requests that cannot be read, and unexpected failures.</param>
internal sealed class PartitionServer(
    CurrentModel models, Func<Guid> book, LocalPartitionClient owners, Func<PartitionId, TimeSpan, ValueTask> arrived, TimeProvider time,
    RemoteLog log)
{
    /// <summary>Shorter than an attempt, so that nobody waits here whose asker has gone. A wait that goes on is asked for again.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(0.5);

    private readonly SlowResponses _slow = new(time);

    public FailedWork FailedWork { private get; init; } = new(time);

    /// <summary>The response, or the error in its place. Never throws.</summary>
    public ValueTask<byte[]> AnswerAsync(byte[] request) =>
        RpcFrame.TicketOf(request) is { } ticket ? PollAsync(ticket, request)
        : RpcFrame.IsWrite(request) && !models.MayChange ? DecideAsync(request)
        : AnswerAsync(request, CancellationToken.None);

    /// <summary>Thousands of commands wait here at once, so each has a single state machine and holds no buffer.</summary>
    private async ValueTask<byte[]> DecideAsync(byte[] frame)
    {
        try
        {
            var command = (WriteRpc)ReadOrLog(frame, models.Now);
            command.Arrived(Instant.Now(time));
            await arrived(command.Partition, s_longestWait).ConfigureAwait(false);
            return command.ResponseWith(await command.ExecuteAsync(owners, CancellationToken.None).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            return ResponseError.ToBytes(e as DaybookException ?? Unexpected(e, CancellationToken.None));
        }
    }

    private async ValueTask<byte[]> PollAsync(Guid ticket, byte[] request) =>
        await _slow.PollAsync(ticket, abandoned => AnswerAsync(request, abandoned).AsTask()).ConfigureAwait(false)
        ?? [0, 0]; // no error, not done

    private async ValueTask<byte[]> AnswerAsync(byte[] request, CancellationToken abandoned)
    {
        var answer = EncoderPool.Take();
        try
        {
            if (models.MayChange)
                await models.UseAsync(model => AnswerAsync(request, model, answer, abandoned)).ConfigureAwait(false);
            else
                await AnswerAsync(request, models.Now, answer, abandoned).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            answer.Rewind(0);
            MessageBodies.WriteError(answer, e as DaybookException ?? Unexpected(e, abandoned));
        }

        var bytes = answer.WrittenSpan.ToArray();
        EncoderPool.Return(answer);
        return bytes;
    }

    private async ValueTask<bool> AnswerAsync(byte[] frame, BookModel model, RecordEncoder answer, CancellationToken abandoned)
    {
        answer.Rewind(0);
        MessageBodies.WriteError(answer, null);
        var request = ReadOrLog(frame, model);
        (request as WriteRpc)?.Arrived(Instant.Now(time));
        if (frame[0] == RpcFrame.TicketFormat)
            answer.WriteByte(1); // done
        await arrived(request.Partition, s_longestWait).ConfigureAwait(false);
        try
        {
            if (request.Waits)
                await AnswerInTimeAsync(request, answer).ConfigureAwait(false);
            else
                await request.AnswerAsync(owners, answer, abandoned).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (IsFailedRead(request, e))
        {
            throw FailedWork.Report(FailedWork.Reads, e as DaybookException ?? Unexpected(e, abandoned));
        }
    }

    /// <summary>A store that denies access reports an invalid argument. So does a wrong request, unless the engine built it.</summary>
    private static bool IsFailedRead(RpcRequest request, Exception error) => !request.Writes && FailedWork.MayBeLocal(error) && error switch
    {
        DaybookException { IsTransient: true } => false,
        DaybookException { Code: ErrorCode.InvalidArgument } =>
            request is StepsRpc or ExtentRpc or BoundRpc or OwnerBoundsRpc or RangeRpc or ResolutionRpc,
        _ => true,
    };

    private DaybookException Unexpected(Exception failure, CancellationToken abandoned)
    {
        if (abandoned.IsCancellationRequested)
            return new DaybookException(ErrorCode.Unavailable, "The request was cancelled because its sender stopped waiting; try again.");
        var error = new DaybookException(ErrorCode.StoreFailed,
            $"A request from another process failed: {ExceptionText.Of(failure)}", failure);
        log.Refused(error);
        return error;
    }

    private async ValueTask AnswerInTimeAsync(RpcRequest request, RecordEncoder answer)
    {
        using var late = new CancellationTokenSource(s_longestWait, time);
        try
        {
            await request.PollAsync(owners, answer, late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (late.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"The wait timed out after {s_longestWait.TotalSeconds} s; try again.", e);
        }
    }

    private RpcRequest ReadOrLog(ReadOnlySpan<byte> frame, BookModel model)
    {
        try
        {
            var request = Read(frame, model);
            log.Accepted();
            return request;
        }
        catch (DaybookException e)
        {
            log.Refused(e);
            throw;
        }
    }

    private RpcRequest Read(ReadOnlySpan<byte> frame, BookModel model)
    {
        var decoder = new RecordDecoder(frame);
        if (decoder.ReadByte() is var format && format is not (RpcFrame.Format or RpcFrame.TicketFormat))
            throw new DaybookException(ErrorCode.NewerFormat,
                $"A request from another process has format {format}; this version reads {RpcFrame.Format} and {RpcFrame.TicketFormat}.");
        if (format == RpcFrame.TicketFormat)
            decoder.ReadGuid();
        if (decoder.ReadGuid() is var other && other != book())
            throw new DaybookException(ErrorCode.OtherBook,
                $"A request from another process belongs to book {other}; this process has book {book()}.");
        var request = Read((RpcKind)decoder.ReadByte(), ref decoder, model);
        RequestCheck.Partition(request.Partition, owners.Map.Count);
        return decoder.AtEnd ? request : throw Damaged("it is longer than its content");
    }

    internal static RpcRequest Read(RpcKind kind, ref RecordDecoder decoder, BookModel model) => kind switch
    {
        RpcKind.Write => WriteRpc.Read(ref decoder, model),
        RpcKind.Outcome => OutcomeRpc.Read(ref decoder),
        RpcKind.Transaction => TransactionRpc.Read(ref decoder),
        RpcKind.Resolution => ResolutionRpc.Read(ref decoder),
        RpcKind.State => StateRpc.Read(ref decoder, model),
        RpcKind.Moment => MomentRpc.Read(ref decoder, model),
        RpcKind.Query => new QueryRpc(WriteRpc.Read(ref decoder, model, model.QueryNames)),
        RpcKind.Events => EventsRpc.Read(ref decoder),
        RpcKind.Atomic => AtomicRpc.Read(ref decoder),
        RpcKind.Turn => TurnRpc.Read(ref decoder),
        RpcKind.Branch => BranchRpc.Read(ref decoder),
        RpcKind.OrderedBuild => OrderedBuildRpc.Read(ref decoder),
        RpcKind.BuildStatuses => BuildStatusesRpc.Read(ref decoder),
        RpcKind.SharedWait => SharedWaitRpc.Read(ref decoder),
        RpcKind.Reach => ReachRpc.Read(ref decoder),
        RpcKind.Ends => EndsRpc.Read(ref decoder),
        RpcKind.Lead => LeadRpc.Read(ref decoder),
        RpcKind.Projected => ProjectedRpc.Read(ref decoder),
        RpcKind.Truncation => TruncationQuery.Read(ref decoder),
        RpcKind.Agreement => AgreementQuery.Read(ref decoder),
        RpcKind.Range => RangeRpc.Read(ref decoder),
        RpcKind.Feed => FeedRpc.Read(ref decoder),
        RpcKind.Extent => ExtentRpc.Read(ref decoder),
        RpcKind.Steps => StepsRpc.Read(ref decoder),
        RpcKind.Bound => BoundRpc.Read(ref decoder),
        RpcKind.OwnerBounds => OwnerBoundsRpc.Read(ref decoder),
        RpcKind.OwnerSteps => OwnerStepsRpc.Read(ref decoder),
        RpcKind.Barrier => BarrierRpc.Read(ref decoder),
        RpcKind.LastRemoval => new LastRemovalRpc(new PartitionId(decoder.ReadCount())),
        RpcKind.Streams => StreamsRpc.Read(ref decoder),
        RpcKind.Subscription => SubscriptionRpc.Read(ref decoder),
        RpcKind.InDoubt => InDoubtQuery.Read(ref decoder),
        RpcKind.Naming => NamingRpc.Read(ref decoder),
        RpcKind.Introduction => IntroductionRpc.Read(ref decoder),
        RpcKind.EventShapes => new EventShapesRpc(new PartitionId(decoder.ReadCount())),
        RpcKind.SnapshotState => SnapshotStateRpc.Read(ref decoder, model),
        RpcKind.History => HistoryRpc.Read(ref decoder),
        RpcKind.IdSurvey => IdSurveyRpc.Read(ref decoder, isClaiming: false),
        RpcKind.ClaimingSurvey => IdSurveyRpc.Read(ref decoder, isClaiming: true),
        RpcKind.Claim => ClaimRpc.Read(ref decoder),
        RpcKind.Claimant => ClaimantRpc.Read(ref decoder),
        RpcKind.RecordedCommand => RecordedCommandRpc.Read(ref decoder),
        _ => OwnerQueries.Read(kind, ref decoder, model) ?? throw Damaged($"its kind is {(byte)kind}"),
    };

    private static DaybookException Damaged(string what) =>
        new(ErrorCode.Corrupted, $"A request from another process cannot be read: {what}.");
}
