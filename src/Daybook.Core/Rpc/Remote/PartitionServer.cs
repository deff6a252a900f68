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

    private readonly SlowAnswers _slow = new(time);

    /// <summary>The answer, or the error in its place. Never throws.</summary>
    public ValueTask<byte[]> AnswerAsync(byte[] question) =>
        QuestionFrame.TicketOf(question) is { } ticket ? PollAsync(ticket, question) : AnswerAsync(question, CancellationToken.None);

    private async ValueTask<byte[]> PollAsync(Guid ticket, byte[] question) =>
        await _slow.PollAsync(ticket, abandoned => AnswerAsync(question, abandoned).AsTask()).ConfigureAwait(false)
        ?? [0, 0]; // no error, not done

    private async ValueTask<byte[]> AnswerAsync(byte[] question, CancellationToken abandoned)
    {
        var answer = EncoderPool.Take();
        try
        {
            if (models.MayChange)
                await models.UseAsync(model => AnswerAsync(question, model, answer, abandoned)).ConfigureAwait(false);
            else
                await AnswerAsync(question, models.Now, answer, abandoned).ConfigureAwait(false);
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
        var question = ReadOrLog(frame, model);
        if (frame[0] == QuestionFrame.TicketFormat)
            answer.WriteByte(1); // done
        await arrived(question.Partition, s_longestWait).ConfigureAwait(false);
        if (question.Waits)
            await AnswerInTimeAsync(question, answer).ConfigureAwait(false);
        else
            await question.AnswerAsync(owners, answer, abandoned).ConfigureAwait(false);
        return true;
    }

    private DaybookException Unexpected(Exception failure, CancellationToken abandoned)
    {
        if (abandoned.IsCancellationRequested)
            return new DaybookException(ErrorCode.Unavailable, "The request was cancelled because its sender stopped asking; try again.");
        var error = new DaybookException(ErrorCode.StoreFailed,
            $"A question from another process could not be answered: {ExceptionText.Of(failure)}", failure);
        log.Refused(error);
        return error;
    }

    private async ValueTask AnswerInTimeAsync(Question question, RecordEncoder answer)
    {
        using var late = new CancellationTokenSource(s_longestWait, time);
        try
        {
            await question.PollAsync(owners, answer, late.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (late.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"What was waited for did not happen within {s_longestWait.TotalSeconds} s; ask again.", e);
        }
    }

    private Question ReadOrLog(ReadOnlySpan<byte> frame, BookModel model)
    {
        try
        {
            var question = Read(frame, model);
            log.Accepted();
            return question;
        }
        catch (DaybookException e)
        {
            log.Refused(e);
            throw;
        }
    }

    private Question Read(ReadOnlySpan<byte> frame, BookModel model)
    {
        var decoder = new RecordDecoder(frame);
        if (decoder.ReadByte() is var format && format is not (QuestionFrame.Format or QuestionFrame.TicketFormat))
            throw new DaybookException(ErrorCode.NewerFormat,
                $"A question from another process has format {format}; this version reads {QuestionFrame.Format} and " +
                $"{QuestionFrame.TicketFormat}.");
        if (format == QuestionFrame.TicketFormat)
            decoder.ReadGuid();
        if (decoder.ReadGuid() is var other && other != book())
            throw new DaybookException(ErrorCode.OtherBook,
                $"A question from another process belongs to book {other}; this process has book {book()}.");
        var question = Read((QuestionKind)decoder.ReadByte(), ref decoder, model);
        RequestCheck.Partition(question.Partition, owners.Map.Count);
        return decoder.AtEnd ? question : throw Damaged("it is longer than its content");
    }

    private static Question Read(QuestionKind kind, ref RecordDecoder decoder, BookModel model) => kind switch
    {
        QuestionKind.Write => WriteQuestion.Read(ref decoder, model),
        QuestionKind.Outcome => OutcomeQuestion.Read(ref decoder),
        QuestionKind.Transaction => TransactionQuestion.Read(ref decoder),
        QuestionKind.Resolution => ResolutionQuestion.Read(ref decoder),
        QuestionKind.State => StateQuestion.Read(ref decoder, model),
        QuestionKind.Events => EventsQuestion.Read(ref decoder),
        QuestionKind.Projected => ProjectedQuestion.Read(ref decoder),
        QuestionKind.Truncation => TruncationQuestion.Read(ref decoder),
        QuestionKind.Agreement => AgreementQuestion.Read(ref decoder),
        QuestionKind.Range => RangeQuestion.Read(ref decoder),
        QuestionKind.Feed => FeedQuestion.Read(ref decoder),
        QuestionKind.Streams => StreamsQuestion.Read(ref decoder),
        QuestionKind.Subscription => SubscriptionQuestion.Read(ref decoder),
        QuestionKind.Status => StatusQuestion.Read(ref decoder),
        QuestionKind.Resumption => ResumptionQuestion.Read(ref decoder),
        QuestionKind.LockWaits => LockWaitsQuestion.Read(ref decoder),
        QuestionKind.InDoubt => InDoubtQuestion.Read(ref decoder),
        QuestionKind.Naming => NamingQuestion.Read(ref decoder),
        QuestionKind.History => HistoryQuestion.Read(ref decoder),
        _ => throw Damaged($"its kind is {(byte)kind}"),
    };

    private static DaybookException Damaged(string what) =>
        new(ErrorCode.Corrupted, $"A question from another process cannot be read: {what}.");
}
