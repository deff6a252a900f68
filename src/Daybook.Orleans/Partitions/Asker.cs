using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// A process that asks a partition. All its answers travel together, whichever of its calls brought the questions. The last ones are kept
/// for a while: when the process asks after one it gets it again, because a second try of a command would have to read the record of the
/// first.
/// </summary>
/// <param name="answer">Answers a question.</param>
/// <param name="send">Sends answers one-way.</param>
/// <param name="scheduler">Runs the sending.</param>
internal sealed class Asker(Func<byte[], ValueTask<byte[]>> answer, Func<Letter[], Task> send, Scheduler scheduler)
{
    /// <summary>A lost answer is asked after within 0.1 s, in which a busy partition gives some hundreds. With ten times as many, a
    /// garbage collection stops the silo for some 35 ms instead of 6.</summary>
    private const int Kept = 1000;

    /// <summary>The outcome of a command fits. What is larger was read, and can be read again.</summary>
    private const int KeptBytes = 500;

    private readonly ConcurrentDictionary<long, byte[]?> _questions = new(); // null: being answered
    private readonly ConcurrentQueue<long> _answered = new();
    private readonly Outbox<Letter> _answers = new(send, static letter => letter.Bytes.Length, scheduler);

    /// <summary>Answers a question as soon as its answer is there. One that is known is only late: it was sent again meanwhile.</summary>
    public void Take(Letter letter)
    {
        if (letter.AsksAfter(out var questions))
            SendAgain(questions);
        else if (_questions.TryAdd(letter.Number, null))
            _ = AnswerAsync(letter);
    }

    private async Task AnswerAsync(Letter question)
    {
        byte[] bytes = [];
        try
        {
            bytes = await answer(question.Bytes).ConfigureAwait(false);
            _answers.Add(new Letter(question.Number, bytes));
        }
        finally
        {
            Keep(question.Number, bytes);
        }
    }

    private void Keep(long number, byte[] bytes)
    {
        if (bytes.Length is 0 or > KeptBytes)
        {
            _questions.TryRemove(number, out _);
            return;
        }
        _questions[number] = bytes;
        _answered.Enqueue(number);
        if (_answered.Count > Kept && _answered.TryDequeue(out var oldest))
            _questions.TryRemove(oldest, out _);
    }

    /// <summary>Sends the answers that may have been lost, and an empty one for each question that is not known.</summary>
    private void SendAgain(ReadOnlySpan<long> questions)
    {
        foreach (var number in questions)
        {
            if (!_questions.TryGetValue(number, out var bytes))
                _answers.Add(new Letter(number, []));
            else if (bytes is not null)
                _answers.Add(new Letter(number, bytes));
        }
    }
}
