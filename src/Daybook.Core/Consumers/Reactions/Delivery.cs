namespace Daybook.Reactions;

/// <summary>What a reaction's attempts at one event have in common. <see cref="StoredAttempts"/> carries the counts across
/// restarts.</summary>
internal sealed class Delivery
{
    /// <summary>Whether the present owner has written the event, so that no other process has delivered it.</summary>
    public bool IsNew { get; set; }

    /// <summary>How often the reaction has been called, including the call in flight.</summary>
    public int Attempts { get; set; }

    /// <summary>Whether an attempt has succeeded, so that at most its dead letter is left to resolve.</summary>
    public bool IsHandled { get; set; }

    /// <summary>The failures in a row, including those of storing the dead letter.</summary>
    public int Failures { get; set; }

    /// <summary>How many processes have ended during an attempt.</summary>
    public int Crashes { get; set; }

    /// <summary>Whether the event has ever ended a process, even if a later attempt did not.</summary>
    public bool HasCrashed { get; set; }

    /// <summary>Whether the event may have ended the last owner's process.</summary>
    public bool IsSuspect { get; set; }

    /// <summary>The timestamp of the first attempt in this process; null before that.</summary>
    public long? Began { get; set; }

    /// <summary>How long before that an earlier process made its first attempt.</summary>
    public TimeSpan Earlier { get; set; }

    /// <summary>Whether an operator asked for these attempts.</summary>
    public bool IsResumed { get; set; }

    /// <summary>The error that made the reaction give up, while the dead letter is not stored yet.</summary>
    public Exception? GaveUpWith { get; set; }

    /// <summary>The decoder's count of erasures when the last attempt began.</summary>
    public int Erasures { get; set; }

    public CommandAttempts? Commands { get; set; }

    /// <summary>The time since the first attempt.</summary>
    public TimeSpan Lasting(TimeProvider time) => Earlier + (Began is { } began ? time.GetElapsedTime(began) : TimeSpan.Zero);

    /// <summary>After an operator's retry, the event gets all its attempts again.</summary>
    public void Resume() => (Attempts, Failures, Began, Earlier, GaveUpWith, IsResumed) = (0, 0, null, TimeSpan.Zero, null, true);
}
