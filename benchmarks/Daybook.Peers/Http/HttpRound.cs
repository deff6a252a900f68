using Daybook.Benchmarks;

namespace Daybook.Peers.Http;

/// <summary>One run of wrk, with the server's counters around it.</summary>
internal sealed record HttpRound(ServerReading Before, WrkResult Load, ServerReading After)
{
    private const int WarmUpSeconds = 4;
    private const int LongestWarmUp = 120;

    /// <summary>The share of a warm-up that a warm server spends compiling.</summary>
    private const double WarmJitShare = 0.02;

    public double PerSecond => Load.Requests / Load.Seconds;

    public double CommitsPerRequest => (After.Commits - Before.Commits) / Load.Requests;

    /// <summary>The CPU time of PostgreSQL, in microseconds.</summary>
    public double DatabaseCpuPerRequest => (After.DatabaseCpu - Before.DatabaseCpu).TotalMicroseconds / Load.Requests;

    /// <summary>The same for the server and PostgreSQL together.</summary>
    public double CpuPerRequest => ((After.Cpu - Before.Cpu).TotalMicroseconds / Load.Requests) + DatabaseCpuPerRequest;

    public double JitShare => (After.Own.JitTime - Before.Own.JitTime).TotalSeconds / Load.Seconds;

    /// <summary>Runs rounds until the server is warm. The JIT compiler shares the cores with the load, so the time that it needs depends on
    /// the machine.</summary>
    /// <returns>The seconds under load.</returns>
    public static async Task<int> WarmUpAsync(BenchmarkArguments load, Func<BenchmarkArguments, Task<HttpRound>> round)
    {
        var seconds = WarmUpSeconds;
        while ((await round(load with { Seconds = WarmUpSeconds })).JitShare >= WarmJitShare && seconds < LongestWarmUp)
            seconds += WarmUpSeconds;
        return seconds;
    }
}
