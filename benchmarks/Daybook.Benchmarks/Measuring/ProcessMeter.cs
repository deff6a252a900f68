using System.Diagnostics;
using System.Globalization;
using Daybook.Servers.Processes;

namespace Daybook.Benchmarks.Measuring;

/// <summary>What this process used from its making on.</summary>
internal sealed class ProcessMeter : IDisposable
{
    private readonly Process _process = Process.GetCurrentProcess();
    private readonly TimeSpan _cpu;
    private readonly long _allocated;
    private readonly TimeSpan _paused;
    private readonly Stopwatch _clock;

    public ProcessMeter()
    {
        GC.Collect();
        _cpu = _process.TotalProcessorTime;
        _allocated = GC.GetTotalAllocatedBytes();
        _paused = GC.GetTotalPauseDuration();
        _clock = Stopwatch.StartNew();
    }

    /// <summary>The measurement up to now.</summary>
    public LoadResult Result(long operations, Latencies latencies)
    {
        var elapsed = _clock.Elapsed.TotalSeconds;
        _process.Refresh();
        return new LoadResult(
            operations, latencies.Failed, elapsed, latencies.Percentile(0.5), latencies.Percentile(0.99),
            (_process.TotalProcessorTime - _cpu).TotalSeconds,
            GC.GetTotalAllocatedBytes() - _allocated, (GC.GetTotalPauseDuration() - _paused).TotalSeconds);
    }

    /// <summary>The processor time that other processes have used.</summary>
    public static TimeSpan CpuOf(IEnumerable<int> ids)
    {
        var sum = TimeSpan.Zero;
        foreach (var id in ids)
        {
            using var process = Process.GetProcessById(id);
            sum += process.TotalProcessorTime;
        }
        return sum;
    }

    /// <summary>The processor time of a process on Linux and of its children, those that have ended included.</summary>
    public static TimeSpan CpuWithChildrenOf(int id)
    {
        return TimeSpan.FromSeconds(ProcessTree.ChildrenOf(id).Prepend(id).Sum(TicksOf) / 100.0);

        static long TicksOf(int process)
        {
            try
            {
                var stat = File.ReadAllText($"/proc/{process}/stat");
                return stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[11..15].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture));
            }
            catch (IOException)
            {
                return 0; // it has just ended
            }
        }
    }

    public void Dispose() => _process.Dispose();
}
