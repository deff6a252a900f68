namespace Daybook.Core.Rpc;

/// <summary>The times of the route between processes.</summary>
internal static class RouteTimes
{
    /// <summary>How often a process reviews its open requests and its own claims. No inquiry is made sooner.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    /// <summary>The first inquiry about a request is made by this age, and the next whenever its age has doubled.</summary>
    public static readonly TimeSpan LatestInquiry = TimeSpan.FromMilliseconds(100);

    /// <summary>The first inquiry about an idle poll is made at this age, after its owner's wait has ended.</summary>
    public static readonly TimeSpan PollInquiry = TimeSpan.FromMilliseconds(600);

    /// <summary>The longest time between two inquiries about a request.</summary>
    public static readonly TimeSpan RarestInquiry = TimeSpan.FromSeconds(1);

    /// <summary>How long one attempt of a request waits for a process to claim its partition.</summary>
    public static readonly TimeSpan WaitForOwner = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the requests that were sent may still get their responses after the book was closed.</summary>
    public static readonly TimeSpan Closing = TimeSpan.FromSeconds(1);

    /// <summary>How often quiet processes are probed.</summary>
    public static readonly TimeSpan Probe = TimeSpan.FromSeconds(1);

    /// <summary>The same while an owner is missing.</summary>
    public static readonly TimeSpan UrgentProbe = TimeSpan.FromMilliseconds(100);

    /// <summary>An owner that has been silent for this long is asked once more, and then suspected. An idle one is heard more often.
    /// </summary>
    public static readonly TimeSpan Doubt = TimeSpan.FromSeconds(1.8);

    /// <summary>Replaces <see cref="Doubt"/> for the time of <see cref="Probe"/> after a connection was lost.</summary>
    public static readonly TimeSpan QuickDoubt = TimeSpan.FromMilliseconds(40);

    /// <summary>A process that has been silent for this long loses its claims.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    /// <summary>A process that has been silent for this long is forgotten, with the responses that were kept for it.</summary>
    public static readonly TimeSpan Forget = TimeSpan.FromMinutes(1);
}
