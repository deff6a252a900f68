using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Reports;
using Daybook.Diagnostics;
using Daybook.Scheduling;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Daybook.Cli.Progress;

/// <summary>
/// Shows progress on standard error: a bar with the rate and the time that is left on a terminal, and otherwise a line now and then. What a
/// command finds, and what a script reads, stays as it is.
/// </summary>
internal static class ProgressBar
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Whether the command has a terminal for it.</summary>
    public static bool IsShown(ParseResult words) =>
        LineWriter.Unwrap(words.InvocationConfiguration.Error) == Console.Error && !Console.IsErrorRedirected;

    /// <summary>Runs a command under a bar.</summary>
    /// <param name="words">The command line.</param>
    /// <param name="unit">What is counted.</param>
    /// <param name="count">Finds out how much there is to do; without a bar, it is asked only once the command takes long.</param>
    /// <param name="run">Does it, and counts what is done.</param>
    public static async Task<T> RunAsync<T>(ParseResult words, string unit, Func<Task<long>> count, Func<ProgressMeter, Task<T>> run)
    {
        if (!IsShown(words))
            return await ProgressLines.RunAsync(words.InvocationConfiguration.Error, unit, count, run).ConfigureAwait(false);
        var meter = new ProgressMeter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(Console.Error) });
        var bar = console.Progress().AutoClear(true).Columns(new ProgressBarColumn(), new PercentageColumn(), new RateColumn(unit),
            new RemainingTimeColumn());
        return await bar.StartAsync(async context =>
        {
            var task = context.AddTask(unit, maxValue: Math.Max(1, await count().ConfigureAwait(false)));
            var running = run(meter);
            while (await Task.WhenAny(running, Scheduler.ThreadPool.DelayAsync(s_pause, TimeProvider.System))
                .ConfigureAwait(false) != running)
                task.Value = Math.Min(meter.Done, task.MaxValue);
            return await running.ConfigureAwait(false);
        }).ConfigureAwait(false);
    }

    private sealed class RateColumn(string unit) : ProgressColumn
    {
        public override IRenderable Render(RenderOptions options, ProgressTask task, TimeSpan deltaTime) =>
            new Text(string.Create(CultureInfo.InvariantCulture, $"{task.Speed ?? 0:N0} {unit}/s"));
    }
}
