using System.Globalization;
using Daybook.Diagnostics;
using Daybook.Scheduling;

namespace Daybook.Cli.Progress;

/// <summary>Writes a line about the progress of a command now and then, for logs and for commands that print while they run.</summary>
internal static class ProgressLines
{
    /// <param name="output">Where the lines go.</param>
    /// <param name="unit">What is counted.</param>
    /// <param name="count">Finds out how much there is to do, while the command runs; null if that cannot be known.</param>
    /// <param name="run">Does it, and counts what is done.</param>
    /// <param name="time">The clock; the system's by default.</param>
    public static async Task<T> RunAsync<T>(
        TextWriter output, string unit, Func<Task<long>>? count, Func<ProgressMeter, Task<T>> run, TimeProvider? time = null)
    {
        var (meter, total) = (new ProgressMeter(), default(long?));
        using var ended = new CancellationTokenSource();
        var running = StartAsync(run, meter);
        time ??= TimeProvider.System;
        while (await Task.WhenAny(running, Scheduler.ThreadPool.DelayAsync(ProgressMeter.Interval, time, ended.Token))
            .ConfigureAwait(false) != running)
        {
            total ??= await TryCountAsync(count).ConfigureAwait(false);
            var done = meter.Done;
            await output.WriteLineAsync(total > done
                ? string.Create(CultureInfo.InvariantCulture, $"In progress: {done:N0} of about {total:N0} {unit}.")
                : string.Create(CultureInfo.InvariantCulture, $"In progress: {done:N0} {unit}.")).ConfigureAwait(false);
        }
        ended.Cancel();
        return await running.ConfigureAwait(false);
    }

    /// <summary>Counts the items of a sequence while they are consumed.</summary>
    public static Task<T> RunAsync<TItem, T>(
        TextWriter output, string unit, IAsyncEnumerable<TItem> items, Func<IAsyncEnumerable<TItem>, Task<T>> consume) =>
        RunAsync(output, unit, count: null, meter => consume(items.Select(item =>
        {
            meter.Add();
            return item;
        })));

    /// <summary>Reads of a folder can complete at once, so the work might never return to the caller.</summary>
    private static async Task<T> StartAsync<T>(Func<ProgressMeter, Task<T>> run, ProgressMeter meter)
    {
        await Scheduler.ThreadPool.YieldAsync().ConfigureAwait(false);
        return await run(meter).ConfigureAwait(false);
    }

    /// <summary>The command may have moved or closed what is counted. It reports its own failures.</summary>
    private static async Task<long> TryCountAsync(Func<Task<long>>? count)
    {
        try
        {
            return count is null ? 0 : await count().ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return 0;
        }
    }
}
