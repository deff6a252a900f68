using System.Security;
using Cronos;

namespace Daybook;

/// <summary>What a <see cref="CalendarSchedule"/> does about times that have passed without a run, as during an outage.</summary>
public enum MissedRuns
{
    /// <summary>The first of them runs late, and the others are left out. It suits reminders and cleanups.</summary>
    RunOnce = 1,

    /// <summary>Each of them runs late, in order. It suits interest and billing.</summary>
    RunAll,
}

/// <summary>The times of a recurring timer: a cron expression in a time zone. It is immutable.</summary>
/// <remarks>
/// Put the time into the command, and let its handler schedule the next run. Times have the zone's offset, so their date is the local one.
/// A time that daylight saving skips runs when the clock jumps. A time that it repeats runs once, unless the expression has <c>*</c>, a
/// range or a step for its seconds, minutes or hours.
/// </remarks>
/// <example>
/// <code>
/// static readonly CalendarSchedule Nightly = new("0 2 * * *", "Europe/Berlin", MissedRuns.RunAll);
///
/// public static Decision Handle(CloseDay c, Till till, CommandContext context)
/// {
///     var next = Nightly.Next(c.Due, context);
///     return Decision.Emit(new DayClosed(c.Due)).Schedule(c with { Due = next }, next, "close");
/// }
/// </code>
/// </example>
public sealed class CalendarSchedule
{
    private readonly string _cron;
    private readonly ZonedCron _times;
    private readonly MissedRuns _missed;

    /// <summary>Creates a schedule, and checks it.</summary>
    /// <param name="cron">Minute, hour, day of month, month and day of week, optionally after a field for seconds; or a macro such as
    /// <c>@daily</c>. A day must match both of its fields.</param>
    /// <param name="timeZone">An IANA name such as <c>Europe/Berlin</c>, or <c>UTC</c>.</param>
    /// <param name="missed">What becomes of times that have passed without a run.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the expression is malformed or matches no day, the zone
    /// or the rule is unknown, or the process has no time zone data.</exception>
    public CalendarSchedule(string cron, string timeZone, MissedRuns missed)
        : this(cron, timeZone, missed, TimeZoneInfo.FindSystemTimeZoneById)
    {
    }

    internal CalendarSchedule(string cron, string timeZone, MissedRuns missed, Func<string, TimeZoneInfo> findZone)
    {
        ArgumentNullException.ThrowIfNull(cron);
        ArgumentNullException.ThrowIfNull(timeZone);
        _cron = cron;
        var fields = cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        _times = new(Parse(cron, hasSeconds: fields.Length > 5), fields, timeZone == "UTC" ? TimeZoneInfo.Utc : ZoneOf(timeZone, findZone));
        _missed = Enum.IsDefined(missed) ? missed : throw Invalid($"{missed} is not a rule for missed runs. Choose RunOnce or RunAll.");
        _ = After(DateTimeOffset.UnixEpoch);
    }

    /// <summary>The first time after that of the command that starts the schedule.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the calendar has no further time.</exception>
    public DateTimeOffset First(CommandContext context) => After(context.Time);

    /// <summary>The time that follows a run. It is later than <paramref name="due"/>, even if this process's clock is behind.</summary>
    /// <param name="due">The time for which the current run was scheduled.</param>
    /// <param name="context">That of the current run.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: <paramref name="due"/> is not set, or the calendar has
    /// no further time.</exception>
    public DateTimeOffset Next(DateTimeOffset due, CommandContext context) => due == default
        ? throw Invalid($"The due time of a run of '{_cron}' is not set. Put the result of First or Next into the scheduled command.")
        : After(_missed == MissedRuns.RunOnce && context.Time > due ? context.Time : due);

    /// <summary>The expression and the zone.</summary>
    public override string ToString() => $"{_cron} in {_times.Zone.Id}";

    private DateTimeOffset After(DateTimeOffset time) => _times.After(time) ?? throw Invalid(
        $"The cron expression '{_cron}' matches no future day. Check its day of month, month and day of week, which must all match.");

    private static CronExpression Parse(string cron, bool hasSeconds)
    {
        try
        {
            return CronExpression.Parse(cron, hasSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (Exception e) when (e is FormatException or ArgumentException or MissingSeedException)
        {
            throw Invalid($"'{cron}' is not a valid cron expression. {(e is MissingSeedException ? "H is not supported." : e.Message)} " +
                "Write minute, hour, day of month, month and day of week, as in '30 6 * * MON-FRI'.", e);
        }
    }

    /// <summary>Other names differ between machines, as Windows' names and <c>localtime</c> do, or lack daylight saving.</summary>
    private static TimeZoneInfo ZoneOf(string name, Func<string, TimeZoneInfo> find)
    {
        if (name.Contains('/', StringComparison.Ordinal) && Find(name) is { } zone && zone.Id == name)
            return zone;
        throw Invalid(Find("Europe/London") is null
            ? $"The time zone '{name}' cannot be loaded, because this process has no time zone data. On Linux, install the package " +
                "tzdata, or use a .NET image whose tag ends in -extra. On Windows, turn InvariantGlobalization off. 'UTC' needs no data."
            : $"The time zone '{name}' is unknown. Use an IANA name of the form 'Europe/Berlin' with its exact case, or 'UTC'. If the " +
                "zone is new, update the machine's time zone data.");

        TimeZoneInfo? Find(string id)
        {
            try
            {
                return find(id);
            }
            catch (Exception e) when (e is TimeZoneNotFoundException or InvalidTimeZoneException or SecurityException)
            {
                return null;
            }
        }
    }

    private static DaybookException Invalid(string message, Exception? cause = null) => new(ErrorCode.InvalidArgument, message, cause);
}
