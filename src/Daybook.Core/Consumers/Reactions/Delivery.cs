namespace Daybook.Reactions;

/// <summary>What a reaction's attempts at one event have in common. It is kept in memory only.</summary>
internal sealed class Delivery
{
    /// <summary>How often the reaction has been called, including the call in flight.</summary>
    public int Attempts { get; set; }

    /// <summary>The failures in a row, including those of storing the dead letter.</summary>
    public int Failures { get; set; }

    /// <summary>The timestamp of the first attempt.</summary>
    public long Began { get; set; }

    /// <summary>Whether an operator asked for these attempts.</summary>
    public bool IsResumed { get; set; }

    /// <summary>The error that made the reaction give up, while the dead letter is not stored yet.</summary>
    public Exception? GaveUpWith { get; set; }

    public bool IsDeadLetter { get; set; }

    public CommandAttempts? Commands { get; set; }

    /// <summary>If the event is delivered again, it gets all its attempts again.</summary>
    public void Restart() => (Attempts, Failures, GaveUpWith) = (0, 0, null);
}
