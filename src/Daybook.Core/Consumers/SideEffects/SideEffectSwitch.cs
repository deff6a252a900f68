using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>Holds back the reactions, outlets and timers of a separated or restored book until an operator turns them on.</summary>
internal sealed partial class SideEffectSwitch(Opening<StoredBook> storage, Scheduler scheduler, TimeProvider time, ILogger logger)
{
    /// <summary>Continues a sentence about side effects.</summary>
    public const string AreOff =
        "are off in this copy of a book. Run 'daybook side-effects on' to start its reactions, outlets and timers.";

    public const string Reason = $"Side effects {AreOff}";

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly Signal _turnedOn = new(scheduler);
    private volatile bool _isTurnedOn;

    public bool IsOff => !_isTurnedOn && storage.Value is { HadSideEffectsOff: true };

    /// <summary>The error for a request that needs a reaction to run.</summary>
    public static DaybookException Refusal() => new(ErrorCode.InvalidArgument, Reason);

    public ValueTask WaitUntilOnAsync(CancellationToken cancellationToken) =>
        IsOff ? _turnedOn.WaitForAsync(() => !IsOff, cancellationToken) : default;

    /// <summary>Call it once the book's record is gone.</summary>
    public void NoteTurnedOn()
    {
        _isTurnedOn = true;
        _turnedOn.Raise();
    }

    /// <summary>Runs until the side effects are on.</summary>
    public async Task WatchAsync(CancellationToken stopping)
    {
        var book = await storage.OpenedAsync(stopping).ConfigureAwait(false);
        var reminders = new ConditionLog(time, TimeSpan.FromHours(1));
        while (IsOff)
        {
            if (reminders.Observe(out _))
                LogOff(logger);
            await scheduler.DelayAsync(s_interval, time, stopping).ConfigureAwait(false);
            await LookAsync(book, stopping).ConfigureAwait(false);
        }
        if (reminders.End(out _))
            LogOn(logger);
    }

    private async ValueTask LookAsync(StoredBook book, CancellationToken stopping)
    {
        try
        {
            if (!await book.AreSideEffectsOffAsync(stopping).ConfigureAwait(false))
                NoteTurnedOn();
        }
        catch (DaybookException)
        {
            // They stay off while the store is away, which its other users report.
        }
    }

    [LoggerMessage(5006, LogLevel.Warning,
        "Reactions, outlets and timers are off in this copy of a book. Run 'daybook side-effects on' to start them")]
    private static partial void LogOff(ILogger logger);

    [LoggerMessage(5007, LogLevel.Information, "Reactions, outlets and timers were turned on")]
    private static partial void LogOn(ILogger logger);
}
