using Daybook.Core.Common;

namespace Daybook.Core.Rpc;

/// <summary>The kinds of questions; the numbers cross the network.</summary>
internal enum QuestionKind : byte
{
    Write = 1,
    Outcome = 2,
    Transaction = 3,
    Resolution = 4,
    State = 5,
    Events = 6,
    Projected = 7,
    Truncation = 8,
    Agreement = 9,
    Range = 10,
    Feed = 11,
    Streams = 12,
    Subscription = 13,
    Status = 14,
    Resumption = 15,
    LockWaits = 16,
    InDoubt = 17,
    Naming = 18,
    History = 19,
}

/// <summary>What one process asks of the owner of a partition in another. Each kind has its bytes and those of its answer in one
/// place.</summary>
internal abstract class Question
{
    public abstract QuestionKind Kind { get; }

    /// <summary>The partition whose owner can answer.</summary>
    public abstract PartitionId Partition { get; }

    /// <summary>Whether the answer comes only after something has happened, however long that takes:
    /// it is asked again until then.</summary>
    public virtual bool Waits => false;

    /// <summary>Whether the work for the answer may take longer than an attempt. It is then sent with a ticket, and the owner keeps
    /// working between attempts (<see cref="SlowAnswers"/>).</summary>
    public virtual bool MayBeSlow => false;

    public abstract void Write(RecordEncoder encoder);

    /// <summary>Has the owner answer, and writes what it says.</summary>
    public abstract ValueTask AnswerAsync(IPartitionClient owner, RecordEncoder answer, CancellationToken cancellationToken);

    /// <summary>Answers a question that <see cref="Waits"/>, until a token ends the wait. Override it where work follows the wait: work
    /// that the token cancels starts from the beginning with each attempt.</summary>
    public virtual ValueTask PollAsync(LocalPartitionClient owner, RecordEncoder answer, CancellationToken waitLimit) =>
        AnswerAsync(owner, answer, waitLimit);
}

/// <summary>A question with the type of its answer.</summary>
internal abstract class Question<TAnswer> : Question
{
    public abstract ValueTask<TAnswer> AskAsync(IPartitionClient owner, CancellationToken cancellationToken);

    public abstract TAnswer ReadAnswer(ref RecordDecoder decoder);

    /// <summary>The answer when no attempt brought one, but some may have had their effect: the error, unless it can be stated.</summary>
    public virtual TAnswer InDoubt(InDoubtException why) => throw why;

    public sealed override async ValueTask AnswerAsync(IPartitionClient owner, RecordEncoder answer, CancellationToken cancellationToken) =>
        WriteAnswer(answer, await AskAsync(owner, cancellationToken).ConfigureAwait(false));

    protected abstract void WriteAnswer(RecordEncoder encoder, TAnswer answer);
}
