using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Sends a question until it has an answer, or until its partition has not responded for the request timeout.</summary>
/// <param name="book">The id of the book; throws a transient error while it is not known.</param>
/// <param name="options">The timeout, and how many questions may be under way.</param>
/// <param name="network">Carries the questions.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="time">Measures them.</param>
internal sealed class QuestionSender(
    Func<Guid> book, DaybookOptions options, IPartitionNetwork network, Scheduler scheduler, TimeProvider time)
{
    private readonly Retries _retries = new(options.RequestTimeout, scheduler, time);
    private readonly AdmissionLimit _admission = new(options.MaxRequestsInFlight, scheduler, time);
    private readonly CommandProgress[] _progress = [.. Enumerable.Range(0, options.Partitions).Select(_ => new CommandProgress(time))];

    /// <inheritdoc cref="CommandProgress.WaitingFor"/>
    public TimeSpan CommandsWaitingFor(PartitionId partition) => _progress[partition.Value].WaitingFor;

    /// <summary>Sends a command, again under the same id when an attempt fails.</summary>
    public async ValueTask<Outcome> SendAsync(WriteQuestion command)
    {
        _admission.Enter();
        var (progress, frame, answer) = (_progress[command.Partition.Value], default(byte[]), default(object));
        progress.Begin(time.GetTimestamp());
        try
        {
            var outcome = await _retries.RunAsync(
                patience => network.AskAsync(command.Partition, frame ??= QuestionFrame.Of(command, book()), patience),
                bytes => ReadOutcome(command, bytes), isEndless: false, CancellationToken.None).ConfigureAwait(false);
            answer = outcome;
            return outcome;
        }
        catch (InDoubtException e)
        {
            return command.InDoubt(e);
        }
        catch (DaybookException e)
        {
            answer = e;
            throw;
        }
        finally
        {
            progress.End(answer, time.GetTimestamp());
            _admission.Leave();
        }
    }

    /// <summary>Asks anything else. The timeout starts again whenever the owner responds that it is still working.</summary>
    public async ValueTask<TAnswer> AskAsync<TAnswer>(Question<TAnswer> question, CancellationToken cancellationToken)
    {
        _admission.Enter();
        try
        {
            var (ticket, frame) = (question.MayBeSlow ? scheduler.NewId() : default(Guid?), default(byte[]));
            while (true)
            {
                var (isDone, answer) = await _retries.RunAsync(
                    patience => network.AskAsync(question.Partition, frame ??= QuestionFrame.Of(question, book(), ticket), patience),
                    bytes => Read(question, bytes), isEndless: question.Waits, cancellationToken).ConfigureAwait(false);
                if (isDone)
                    return answer!;
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        catch (InDoubtException e)
        {
            return question.InDoubt(e);
        }
        finally
        {
            _admission.Leave();
        }
    }

    private static (bool IsDone, TAnswer? Answer) Read<TAnswer>(Question<TAnswer> question, ReadOnlySpan<byte> frame)
    {
        var decoder = new RecordDecoder(frame);
        if (MessageBodies.ReadError(ref decoder) is { } error)
            throw error;
        if (question.MayBeSlow && decoder.ReadByte() == 0)
            return (false, default);
        var answer = question.ReadAnswer(ref decoder);
        return answer is Outcome.InDoubt doubt ? throw new InDoubtException(ErrorCode.Unavailable, doubt.Cause) : (true, answer);
    }

    /// <summary>An answer that cannot be read says nothing about the command, which may have been recorded.</summary>
    private static Outcome ReadOutcome(WriteQuestion command, ReadOnlySpan<byte> frame)
    {
        var decoder = new RecordDecoder(frame);
        object answer;
        try
        {
            answer = MessageBodies.ReadError(ref decoder) ?? (object)command.ReadAnswer(ref decoder);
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
