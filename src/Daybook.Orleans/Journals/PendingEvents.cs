using Daybook.Scheduling;

namespace Daybook.Orleans.Journals;

/// <summary>Events that were raised together, and are appended all or none.</summary>
/// <param name="events">At least one.</param>
/// <param name="raisedAt">A timestamp.</param>
internal sealed class Submission(RaisedEvent[] events, long raisedAt)
{
    /// <summary>Covers the lengths that precede the type and the body of an event in a record.</summary>
    private const int FramingBytes = 8;

    public RaisedEvent[] Events => events;

    public long RaisedAt => raisedAt;

    public long Bytes { get; } = events.Sum(e => (long)e.Stored.Data.Length + e.Stored.Type.Length + FramingBytes);

    /// <summary>For conditional events, the version of the stream that they must follow, and who waits for the result.</summary>
    public (long After, Promise<bool> Result)? Condition { get; init; }

    public bool IsSettled { get; set; }
}

/// <summary>The events of an activation that are not durable yet, in the order in which they were raised.</summary>
internal sealed class PendingEvents
{
    private readonly List<Submission> _submissions = [];

    public int Count { get; private set; }

    public Submission? Last => _submissions.LastOrDefault();

    /// <summary>A copy, as the grain may raise more events while it is enumerated.</summary>
    public object[] Originals() => [.. _submissions.SelectMany(submission => submission.Events).Select(e => e.Original)];

    public void Add(Submission submission)
    {
        _submissions.Add(submission);
        Count += submission.Events.Length;
    }

    /// <summary>The first submission, and as many of the next as fit into a size together with it.</summary>
    public List<Submission> Batch(long bytes) =>
        [.. _submissions.TakeWhile((submission, index) => (bytes -= submission.Bytes) >= 0 || index == 0)];

    /// <summary>Removes the first submissions, which are durable.</summary>
    public void Confirm(List<Submission> batch)
    {
        _submissions.RemoveRange(0, batch.Count);
        batch.ForEach(submission => Settle(submission, isWritten: true));
    }

    /// <summary>If a condition no longer holds, drops all conditional events: the later ones were decided on the earlier ones.</summary>
    /// <returns>Whether any were dropped.</returns>
    public bool DropOvertaken(long head)
    {
        foreach (var submission in _submissions)
        {
            if (submission.Condition is { } condition && condition.After != head)
            {
                _submissions.FindAll(each => each.Condition is not null).ForEach(each => Settle(each, isWritten: false));
                _submissions.RemoveAll(each => each.IsSettled);
                return true;
            }
            head += submission.Events.Length;
        }
        return false;
    }

    public void Fail(Exception error)
    {
        _submissions.ForEach(submission => submission.Condition?.Result.TrySetException(error));
        _submissions.Clear();
        Count = 0;
    }

    private void Settle(Submission submission, bool isWritten)
    {
        Count -= submission.Events.Length;
        submission.IsSettled = true;
        submission.Condition?.Result.TrySetResult(isWritten);
    }
}
