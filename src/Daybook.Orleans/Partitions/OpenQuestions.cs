using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// The questions to partitions that have no answer yet. They are lost when the silo that has them dies, and some are when a partition
/// moves. So a partition is asked after those that wait for long, and only what it does not know is sent again: to repeat questions that
/// are being answered would keep a busy partition busy. One that is only late, overtaken by the letter that asks after it, has the same
/// number as its repetition. So the first answer to either ends the wait.
/// </summary>
internal sealed class OpenQuestions(Scheduler scheduler, TimeProvider time)
{
    /// <summary>After so long at most a question is asked after, again after twice that, and so on up to <see cref="Rarest"/>.</summary>
    public static readonly TimeSpan Usual = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest time between two letters that ask after a question: no loss is noticed later.</summary>
    public static readonly TimeSpan Rarest = TimeSpan.FromSeconds(1);

    /// <summary>How often to look for late questions; none is asked after sooner.</summary>
    public static readonly TimeSpan Soonest = TimeSpan.FromMilliseconds(20);

    /// <summary>How many times as long as usual an answer takes that is likely lost.</summary>
    private const int Late = 4;

    /// <summary>In how many answers the usual time follows that of the answers.</summary>
    private const int Smoothing = 16;

    private readonly ConcurrentDictionary<long, Question> _open = new();
    private long _last;
    private long _usualTicks = Usual.Ticks / Late;

    public bool IsEmpty => _open.IsEmpty;

    /// <summary>The numbers of all open questions.</summary>
    public long[] Numbers() => [.. _open.Keys];

    /// <summary>Notes a question that is about to be sent.</summary>
    /// <param name="partition">Whom it is for.</param>
    /// <param name="bytes">The question.</param>
    /// <param name="patience">How long its answer may take.</param>
    public (Letter Question, Task<byte[]> Answer) Add(PartitionId partition, byte[] bytes, TimeSpan patience)
    {
        var late = TimeSpan.FromTicks(Math.Clamp(Late * Volatile.Read(ref _usualTicks), Soonest.Ticks, Usual.Ticks));
        var letter = new Letter(Interlocked.Increment(ref _last), bytes);
        var question = new Question(partition, letter, new Promise<byte[]>(scheduler), time.GetTimestamp(), patience, late);
        _open[letter.Number] = question;
        return (letter, question.Answer.Task);
    }

    /// <summary>Takes an answer; an empty one for a question that the partition does not know.</summary>
    /// <returns>The question to send again, if it is one and still open.</returns>
    public (PartitionId Partition, Letter Question)? Answer(Letter answer)
    {
        if (answer.Bytes.Length > 0)
        {
            if (_open.TryRemove(answer.Number, out var answered))
                Answer(answered, answer.Bytes);
            return null;
        }
        if (!_open.TryGetValue(answer.Number, out var unknown))
            return null;
        unknown.IsRepeated = true;
        return (unknown.Partition, unknown.Letter);
    }

    /// <summary>Answers come on many threads. One that is left out of the usual time does no harm.</summary>
    private void Answer(Question question, byte[] answer)
    {
        var usual = Volatile.Read(ref _usualTicks);
        Volatile.Write(ref _usualTicks, usual + ((time.GetElapsedTime(question.Since).Ticks - usual) / Smoothing));
        if (question.IsRepeated && BookNode.ErrorOf(answer) is { } error)
            question.Answer.TrySetException(new InDoubtException(error.Code,
                $"The response to a request was lost, and resending the request failed: {error.Message}"));
        else
            question.Answer.TrySetResult(answer);
    }

    /// <summary>Ends the questions whose answers take too long.</summary>
    /// <returns>Of the others, those to ask after, by partition.</returns>
    public IReadOnlyDictionary<PartitionId, List<long>> TakeLate()
    {
        var (now, late) = (time.GetTimestamp(), new Dictionary<PartitionId, List<long>>());
        foreach (var (number, question) in _open)
        {
            var waiting = time.GetElapsedTime(question.Since, now);
            if (waiting > question.Patience)
                Expire(number);
            else if (waiting >= question.Due)
                Add(late, number, question);
        }
        return late;
    }

    private static void Add(Dictionary<PartitionId, List<long>> late, long number, Question question)
    {
        question.Due += question.Due < Rarest ? question.Due : Rarest;
        (late.TryGetValue(question.Partition, out var others) ? others : late[question.Partition] = []).Add(number);
    }

    private void Expire(long number)
    {
        if (_open.TryRemove(number, out var question))
            question.Answer.TrySetException(new InDoubtException(ErrorCode.Unavailable,
                $"The silo that hosts partition {question.Partition} did not respond in time (option " +
                $"{nameof(DaybookOptions.RequestTimeout)})."));
    }

    private sealed record Question(
        PartitionId Partition, Letter Letter, Promise<byte[]> Answer, long Since, TimeSpan Patience, TimeSpan FirstDue)
    {
        /// <summary>Whether it was sent more than once: then an error does not exclude that the other one had its effect.</summary>
        public bool IsRepeated { get; set; }

        /// <summary>How old it is when it is asked after next.</summary>
        public TimeSpan Due { get; set; } = FirstDue;
    }
}
