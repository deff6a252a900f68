using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Core.Operations;
using Daybook.Embedded.Store;
using Daybook.Files;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Cli.Diagnosis;

/// <summary><c>daybook bench</c>: what the place of a book can do, measured in a few seconds on a ledger of its own, which it deletes.
/// </summary>
internal static class BenchCommand
{
    private const int Alone = 200;
    private const int Together = 1000;
    private static readonly TimeSpan s_duration = TimeSpan.FromSeconds(2);

    public static Command Create()
    {
        var place = new BookPlace();
        var report = new Report<Measure>(each => string.Create(CultureInfo.InvariantCulture, $"{each.Name}: {each.Value:N2} {each.Unit}"));
        var command = new Command("bench",
            "Measure the speed of durable writes to a book's store. It takes a few seconds and does not change the book.");
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            var found = place.Find(words) is BookAddress.InFolder { Folder: var folder }
                ? await MeasureFolderAsync(folder, token).ConfigureAwait(false)
                : await MeasureAsync(book.Own, token).ConfigureAwait(false);
            await report.WriteAsync(words, found).ConfigureAwait(false);
        }, readsAll: false);
    }

    /// <summary>Measures a scratch store on the same disk, so that the book's own files do not change.</summary>
    private static async Task<Measure[]> MeasureFolderAsync(string folder, CancellationToken cancellationToken)
    {
        var scratch = Directory.CreateDirectory(Path.Combine(folder, $"bench-{Scheduler.ThreadPool.NewId():N}"));
        try
        {
            var write = SyncProbe.Median(Path.Combine(scratch.FullName, "probe"), Alone);
            await using var ledgers = await EmbeddedLedgerStore.OpenAsync(scratch.FullName, cancellationToken: cancellationToken)
                .ConfigureAwait(false);
            var appends = await MeasureAsync(ledgers, cancellationToken).ConfigureAwait(false);
            return [new Measure("write to the disk", write.TotalMilliseconds, "ms"), .. appends];
        }
        finally
        {
            scratch.DeleteWithRetry();
        }
    }

    private static async Task<Measure[]> MeasureAsync(ILedgerStore ledgers, CancellationToken cancellationToken)
    {
        var writer = await ledgers.CreateAsync(default, cancellationToken).ConfigureAwait(false);
        try
        {
            await using var closing = writer.ConfigureAwait(false);
            var median = await MedianAsync(writer, cancellationToken).ConfigureAwait(false);
            var rate = await RateAsync(writer, cancellationToken).ConfigureAwait(false);
            return [
                new Measure("append, one at a time", median, "ms"),
                new Measure(string.Create(CultureInfo.InvariantCulture, $"appends, {Together:N0} at a time"), rate, "per second"),
            ];
        }
        finally
        {
            await ledgers.DeleteAsync(writer.Id, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static async Task<double> MedianAsync(ILedgerWriter writer, CancellationToken cancellationToken)
    {
        var times = new double[Alone];
        for (var i = 0; i < times.Length; i++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var began = Stopwatch.GetTimestamp();
            await writer.AppendAsync(BookDoctor.ProbeEntry).ConfigureAwait(false);
            times[i] = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        }
        Array.Sort(times);
        return times[Alone / 2];
    }

    private static async Task<double> RateAsync(ILedgerWriter writer, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        var appended = await Task.WhenAll(Enumerable.Range(0, Together).Select(async _ =>
        {
            var count = 0L;
            for (; Stopwatch.GetElapsedTime(began) < s_duration && !cancellationToken.IsCancellationRequested; count++)
                await writer.AppendAsync(BookDoctor.ProbeEntry).ConfigureAwait(false);
            return count;
        })).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return appended.Sum() / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}

/// <summary>A measurement, as <c>daybook bench --json</c> shows it.</summary>
/// <param name="Name">What was measured.</param>
/// <param name="Value">How much; of single writes the median.</param>
/// <param name="Unit"><c>ms</c> or <c>per second</c>.</param>
internal sealed record Measure(string Name, double Value, string Unit);
