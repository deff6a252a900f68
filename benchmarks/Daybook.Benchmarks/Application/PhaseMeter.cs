using System.Diagnostics;
using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.Application;

/// <summary>Prints the time and memory of each phase, and collects what is wrong, so that one run shows all of it.</summary>
internal sealed class PhaseMeter(LiveHeap heap, bool json)
{
    private const long Mebibyte = 1 << 20, MostAboveBudget = 64 * Mebibyte, MostAfterClosing = 32 * Mebibyte;

    /// <summary>The memory budget of the book.</summary>
    public long Budget { get; set; }

    public List<string> Failures { get; } = [];

    public void Expect(bool holds, string otherwise)
    {
        if (!holds)
            Failures.Add(otherwise);
    }

    public async Task RunAsync(string phase, Func<Task> work)
    {
        var (clock, cpu) = (Stopwatch.StartNew(), Environment.CpuUsage.TotalTime);
        try
        {
            await work();
        }
        finally
        {
            var peak = heap.TakePeak();
            NewReport(phase).Add("seconds", clock.Elapsed.TotalSeconds).Add("cpu_s", (Environment.CpuUsage.TotalTime - cpu).TotalSeconds)
                .Add("budget_mib", Budget / Mebibyte).Add("peak_live_mib", (double)peak.Bytes / Mebibyte).Add("samples", peak.Samples)
                .Add("holders_mib", peak.Holders).Print();
            Expect(peak.Bytes <= Budget + MostAboveBudget,
                $"In the phase '{phase}', {peak.Bytes / Mebibyte} MiB were live, with a budget of {Budget / Mebibyte} MiB.");
        }
    }

    /// <summary>The thread that has closed the book may refer to it for another moment.</summary>
    public async Task MeasureClosedAsync()
    {
        var live = long.MaxValue;
        for (var attempt = 0; attempt < 10 && live > MostAfterClosing; attempt++)
        {
            await Task.Delay(200);
            GC.WaitForPendingFinalizers();
            live = LiveHeap.Measure();
        }
        NewReport("closed").Add("live_mib", (double)live / Mebibyte).Print();
        Expect(live <= MostAfterClosing, $"{live / Mebibyte} MiB stayed live after the book was closed.");
    }

    private Report NewReport(string phase) => new Report("application", json).Add("phase", phase)
        .Add("heap_limit_mib", GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / Mebibyte);
}
