using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Carries a request to the process that owns a partition, and returns the response.</summary>
/// <exception cref="DaybookException">No response came within the timeout. The request may still have been received.</exception>
internal delegate ValueTask<byte[]> RpcCall(PartitionId partition, byte[] request, TimeSpan timeout);

/// <summary>Sends a request until it has a response, or until its partition has not responded for the request timeout.</summary>
/// <param name="book">The id of the book; throws a transient error while it is not known.</param>
/// <param name="options">The timeout, and how many requests may be under way.</param>
/// <param name="call">Carries the requests.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures the timeouts. A pause ends even if a test has stopped this clock.</param>
internal sealed class RpcSender(
    Func<Guid> book, DaybookOptions options, RpcCall call, Scheduler scheduler, TimeProvider time)
{
    private const int MostSlowFailures = 3;

    private readonly Retries _retries = new(options.RequestTimeout, scheduler, time);
    private readonly AdmissionLimit _admission = AdmissionLimit.For(options, scheduler, time);
    private readonly CommandProgress[] _progress = [.. Enumerable.Range(0, options.Partitions).Select(_ => new CommandProgress(time))];

    /// <summary>Bounds the requests under way.</summary>
    public AdmissionLimit Admission => _admission;

    /// <inheritdoc cref="CommandProgress.WaitingFor"/>
    public TimeSpan CommandsWaitingFor(PartitionId partition) => _progress[partition.Value].WaitingFor;

    /// <summary>Sends a command, again under the same id when an attempt fails, for what is left of its timeout.</summary>
    public async ValueTask<Outcome> SendAsync(WriteRpc command, WindowSlot slot)
    {
        var attempts = new Attempts(options.RequestTimeout - Enter(command, slot), isEndless: false, time);
        var (progress, frame) = (_progress[command.Partition.Value], default(byte[]));
        var (outcome, error) = (default(Outcome), default(DaybookException));
        progress.Begin(time.GetTimestamp());
        try
        {
            while (true)
            {
                try
                {
                    frame ??= RpcFrame.Of(command, book());
                    var response = await call(command.Partition, frame, attempts.Left).ConfigureAwait(false);
                    if (IntroductionFor(command, response) is { } introduction)
                        response = await ResendAsync(introduction, frame, attempts.Left).ConfigureAwait(false);
                    return outcome = ReadOutcome(command, response);
                }
                catch (DaybookException e) when (attempts.Handles(e))
                {
                    attempts.Failed(e);
                }
                await scheduler.DelayAsync(attempts.Pause, scheduler.RunningClock(time), CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (InDoubtException e)
        {
            return new Outcome.InDoubt(command.Id, e.Message);
        }
        catch (DaybookException e)
        {
            error = e;
            throw;
        }
        finally
        {
            progress.End(outcome, error, time.GetTimestamp());
            _admission.Leave(command.Class);
            slot.Leave(outcome, command.StartedAt);
        }
    }

    /// <summary>Asks anything else. The timeout starts again whenever the owner responds that it is still working. A request that
    /// fails slowly would thus be repeated for ever, so its failures are counted too.</summary>
    public async ValueTask<TResponse> AskAsync<TResponse>(RpcRequest<TResponse> request, CancellationToken cancellationToken)
    {
        _admission.Enter(request.Class);
        try
        {
            var (ticket, frame) = (request.MayBeSlow ? scheduler.NewId() : default(Guid?), default(byte[]));
            DaybookException? failure = null;
            for (var failedRounds = 0; ; failure = null)
            {
                var (isDone, answer) = await _retries.RunAsync(
                    timeout => AttemptAsync(request, frame ??= RpcFrame.Of(request, book(), ticket), timeout),
                    isEndless: request.Waits, ticket is null ? null : e => failure = e, cancellationToken).ConfigureAwait(false);
                if (isDone)
                    return answer!;
                cancellationToken.ThrowIfCancellationRequested();
                if (failure is not null && !request.Waits && ++failedRounds > MostSlowFailures)
                    throw failure;
            }
        }
        finally
        {
            _admission.Leave(request.Class);
        }
    }

    /// <summary>Makes one attempt of a request that has no ticket, on behalf of requests that were admitted.</summary>
    public async ValueTask<TResponse> AskOnceAsync<TResponse>(RpcRequest<TResponse> request, TimeSpan timeout) =>
        (await AttemptAsync(request, RpcFrame.Of(request, book()), timeout).ConfigureAwait(false)).Answer!;

    /// <summary>The route only sees bytes, so it reports every lost response as in doubt.</summary>
    private async ValueTask<(bool IsDone, TResponse? Answer)> AttemptAsync<TResponse>(
        RpcRequest<TResponse> request, byte[] frame, TimeSpan timeout)
    {
        try
        {
            var response = await call(request.Partition, frame, timeout).ConfigureAwait(false);
            if (IntroductionFor(request, response) is { } introduction)
                response = await ResendAsync(introduction, frame, timeout).ConfigureAwait(false);
            return Read(request, response);
        }
        catch (InDoubtException e) when (!request.Writes)
        {
            throw new DaybookException(ErrorCode.Unavailable, e.Message, e.InnerException);
        }
    }

    /// <returns>Null unless the owner has refused the request because it does not know the sender's shapes.</returns>
    private static IntroductionRpc? IntroductionFor(RpcRequest request, byte[] response)
    {
        try
        {
            var decoder = new RecordDecoder(response);
            var error = MessageBodies.ReadError(ref decoder);
            return error is not null && MemberGuard.NeedsIntroduction(error) ? request.Introduction() : null;
        }
        catch (DaybookException)
        {
            return null; // the caller reports a response that cannot be read
        }
    }

    private async ValueTask<byte[]> ResendAsync(IntroductionRpc introduction, byte[] frame, TimeSpan timeout)
    {
        await call(introduction.Partition, RpcFrame.Of(introduction, book()), timeout / 2).ConfigureAwait(false);
        return await call(introduction.Partition, frame, timeout / 2).ConfigureAwait(false);
    }

    /// <returns>How much of its timeout the command has used.</returns>
    private TimeSpan Enter(WriteRpc command, WindowSlot slot)
    {
        try
        {
            var spent = Instant.Now(time).Since(command.StartedAt);
            if (spent >= options.RequestTimeout)
                throw PartitionErrors.WaitedTooLong(command.Partition);
            _admission.Enter(command.Class);
            return spent;
        }
        catch (DaybookException)
        {
            slot.Leave(null, command.StartedAt);
            throw;
        }
    }

    private static (bool IsDone, TResponse? Answer) Read<TResponse>(RpcRequest<TResponse> request, ReadOnlySpan<byte> frame)
    {
        var decoder = new RecordDecoder(frame);
        if (MessageBodies.ReadError(ref decoder) is { } error)
            throw error;
        if (request.MayBeSlow && decoder.ReadByte() == 0)
            return (false, default);
        var answer = request.ReadResponse(ref decoder);
        return answer is Outcome.InDoubt doubt ? throw new InDoubtException(ErrorCode.Unavailable, doubt.Cause) : (true, answer);
    }

    /// <summary>A response that cannot be read says nothing about the command, which may have been recorded.</summary>
    private static Outcome ReadOutcome(WriteRpc command, ReadOnlySpan<byte> frame)
    {
        var decoder = new RecordDecoder(frame);
        object answer;
        try
        {
            answer = MessageBodies.ReadError(ref decoder) ?? (object)command.ReadResponse(ref decoder);
        }
        catch (DaybookException e)
        {
            throw new InDoubtException(e.Code, $"The response of partition {command.Partition} cannot be read: {e.Message}", e);
        }

        return answer switch
        {
            DaybookException error => throw error,
            Outcome.InDoubt doubt => throw new InDoubtException(ErrorCode.Unavailable, doubt.Cause),
            _ => (Outcome)answer,
        };
    }
}
