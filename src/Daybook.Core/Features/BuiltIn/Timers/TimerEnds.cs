using System.Globalization;

namespace Daybook.Core.Features;

/// <summary>Records that timers have ended.</summary>
/// <param name="sends">Gets the timers back.</param>
/// <param name="context">What the timers of the partition share.</param>
internal sealed class TimerEnds(TimerSends sends, TimerContext context)
{
    /// <summary>Records the timers that are done together, and each failed one with its command.</summary>
    /// <returns>The first error; null when all were recorded.</returns>
    public async ValueTask<Exception?> RecordAsync(List<TimerSend> finished, CancellationToken cancellationToken)
    {
        TimerSend[] done = [.. finished.Where(send => send.Command is null).OrderBy(send => send.Timer)];
        var first = done.Length == 0 ? null : await TryRecordAsync(done, cancellationToken).ConfigureAwait(false);
        foreach (var failed in finished.Where(send => send.Command is not null))
        {
            var error = await TryRecordAsync([failed], cancellationToken).ConfigureAwait(false);
            first ??= error;
        }
        return first;
    }

    /// <summary>Records them in one event, or in parts where they exceed the size of a record.</summary>
    private async ValueTask<Exception?> TryRecordAsync(TimerSend[] part, CancellationToken cancellationToken)
    {
        Exception? error = null;
        try
        {
            await RecordAsync(new TimersEnded([.. part.Select(send => send.Timer)], part[0].Command), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.TooLarge && part.Length > 1)
        {
            var first = await TryRecordAsync(part[..(part.Length / 2)], cancellationToken).ConfigureAwait(false);
            return await TryRecordAsync(part[(part.Length / 2)..], cancellationToken).ConfigureAwait(false) ?? first;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            // An earlier attempt at the same timer ended differently, and that is recorded.
        }
        catch (Exception e)
        {
            error = e;
        }
        sends.Return(part, isRecorded: error is null);
        return error;
    }

    private async ValueTask RecordAsync(TimersEnded ended, CancellationToken cancellationToken)
    {
        string[] names = ["daybook.timers.ended",
            .. ended.Timers.Select(timer => string.Create(CultureInfo.InvariantCulture, $"{timer.Timer}/{timer.Version}"))];
        var outcome = await context.Book.RecordAsync(context.Feed.Partition, ended, new CommandId(NameBasedId.Of(names)), cancellationToken)
            .ConfigureAwait(false);
        if (outcome is not Outcome.Accepted)
            throw new InDoubtException(ErrorCode.NotOwner, $"The partition answered: {outcome}");
    }
}
