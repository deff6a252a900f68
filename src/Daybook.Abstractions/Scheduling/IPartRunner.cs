namespace Daybook.Scheduling;

/// <summary>Runs the independent parts of one computation on several threads.</summary>
internal interface IPartRunner
{
    /// <summary>Fewer events are not worth waking a thread.</summary>
    private const int LeastEvents = 64;

    /// <summary>With several parts each, a thread that starts late or is preempted delays the end only a little.</summary>
    private const int PartsPerThread = 4;

    /// <summary>How many threads can help the caller.</summary>
    int Helpers { get; }

    /// <summary>Into how many parts to split the work for a number of events; at least 1.</summary>
    sealed int CountFor(int events) => Math.Clamp(events / LeastEvents, 1, PartsPerThread * (Helpers + 1));

    /// <summary>Returns when all parts have ended. If some have failed, it throws the exception of the one with the lowest number.
    /// </summary>
    /// <param name="count">The number of parts; at least 1.</param>
    /// <param name="run">Runs the part with a number, from 0.</param>
    void Run(int count, Action<int> run);
}
