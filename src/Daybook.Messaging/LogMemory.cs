using Daybook.Projections;

namespace Daybook.Messaging;

/// <summary>What one owner of a partition has learned about its log. It outlives claims, since a broker may delete all messages.</summary>
internal sealed class LogMemory(IEventFeed feed)
{
    private JournalOffset _unsent = feed.TakenOverAt;

    public Epoch Epoch { get; } = feed.Epoch;

    /// <summary>The last message that the broker is known to have stored.</summary>
    public LastMessage? Last { get; set; }

    /// <summary>The gaps before the last message that was found in the log.</summary>
    public IReadOnlyList<LogGap> Gaps { get; private set; } = [];

    /// <summary>An empty log changes nothing.</summary>
    public void NoteClaim(IPublisher publisher)
    {
        if (publisher.Last is null)
            return;
        Last = publisher.Last;
        Gaps = (publisher as IPipeliningPublisher)?.Gaps ?? [];
    }

    /// <summary>Notes messages that are about to be sent, and marks the first if nobody can have sent it before.</summary>
    public void NoteAttempt(List<OutgoingMessage> messages)
    {
        if (messages[0].Recorded.Position.Offset >= _unsent)
            messages[0] = messages[0] with { IsFirstAttempt = true };
        if (messages[^1].Recorded.Position.Offset is var last && last >= _unsent)
            _unsent = last.Plus(1);
    }
}
