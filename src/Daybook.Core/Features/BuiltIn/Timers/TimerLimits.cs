namespace Daybook.Core.Features;

/// <summary>Divides the memory for the due timers of a partition. Timers that are not due take none: they are in the table.</summary>
/// <param name="share">Returns the present <see cref="PartitionShares.TimerBytes"/>.</param>
internal sealed class TimerLimits(Func<int> share)
{
    /// <summary>A timer without its command.</summary>
    public const int BytesPerTimer = 300;

    /// <summary>A command in flight without its body: its row, options, request and tasks.</summary>
    public const int BytesPerCommand = 1200;

    public int Bytes => share();

    /// <summary>For the commands of one type in flight. A service that hangs holds up only the type that needs it.</summary>
    public int BytesOfType => Bytes / 2;

    /// <summary>A page ends with the timer that fills this, so that there is room to send all of it in order.</summary>
    public int PageBytes => BytesOfType / 2;

    /// <summary>How many timers may wait for a retry, and how many for their ends to be recorded.</summary>
    public int MostWaiting => Bytes / 4 / BytesPerTimer;

    /// <summary>The memory of a timer's command in flight, which is there both serialized and as an object.</summary>
    public static int BytesOf(TimerRow row) => BytesPerCommand + (3 * row.Command!.Body.Length);

    /// <summary>How many timers of an average size are read at a time.</summary>
    public int PageOf(double bytesEach) => (int)Math.Clamp(PageBytes / bytesEach, 1, TimerSends.Page);
}
