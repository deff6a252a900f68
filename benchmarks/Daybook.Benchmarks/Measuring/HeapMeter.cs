using System.Diagnostics;

namespace Daybook.Benchmarks.Measuring;

/// <summary>Samples the managed heap of this process from its creation on.</summary>
internal sealed class HeapMeter : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Timer _sampling;
    private long _peak;

    public HeapMeter() => _sampling = new Timer(_ => Sample(), null, TimeSpan.Zero, TimeSpan.FromMilliseconds(10));

    /// <summary>The heap after a full collection, in megabytes.</summary>
    public static double LiveMegabytes() => GC.GetTotalMemory(forceFullCollection: true) / 1e6;

    /// <summary>Adds the peaks so far, which include garbage, and the heap that is live now.</summary>
    public Report AddTo(Report report)
    {
        Sample();
        using var process = Process.GetCurrentProcess();
        return report.Add("peak_heap_mb", Volatile.Read(ref _peak) / 1e6).Add("heap_mb", LiveMegabytes())
            .Add("peak_resident_mb", process.PeakWorkingSet64 / 1e6);
    }

    public void Dispose() => _sampling.Dispose();

    private void Sample()
    {
        lock (_lock)
            _peak = Math.Max(_peak, GC.GetTotalMemory(forceFullCollection: false));
    }
}
