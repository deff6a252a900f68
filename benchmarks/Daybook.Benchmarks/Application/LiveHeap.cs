using System.Diagnostics;

namespace Daybook.Benchmarks.Application;

/// <summary>The largest live heap among some samples, and the holders in the book's account of memory at that moment, in MiB.</summary>
internal sealed record HeapPeak(long Bytes = 0, string Holders = "", int Samples = 0);

/// <summary>Samples the live heap by full collections, which pause the process for at most a tenth of the time.</summary>
internal sealed class LiveHeap : IDisposable
{
    private const int LeastPauseMilliseconds = 200;

    private readonly Lock _lock = new();
    private readonly ManualResetEventSlim _stopped = new();
    private readonly Thread _sampling;
    private HeapPeak _peak = new();
    private MemoryAccount? _account;

    public LiveHeap()
    {
        _sampling = new Thread(SampleUntilStopped) { IsBackground = true };
        _sampling.Start();
    }

    public static long Measure()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true, compacting: false);
        return GC.GetGCMemoryInfo(GCKind.FullBlocking).PromotedBytes;
    }

    /// <param name="account">Null when the book closes, because its account would keep it alive.</param>
    public void Follow(MemoryAccount? account)
    {
        lock (_lock)
            _account = account;
    }

    /// <summary>The peak since the last call.</summary>
    public HeapPeak TakePeak()
    {
        Sample();
        lock (_lock)
            return Interlocked.Exchange(ref _peak, new());
    }

    public void Dispose()
    {
        _stopped.Set();
        _sampling.Join();
        _stopped.Dispose();
    }

    private void SampleUntilStopped()
    {
        for (var pause = LeastPauseMilliseconds; !_stopped.Wait(pause);)
        {
            var clock = Stopwatch.StartNew();
            Sample();
            pause = Math.Max(LeastPauseMilliseconds, 9 * (int)clock.ElapsedMilliseconds);
        }
    }

    private void Sample()
    {
        lock (_lock)
        {
            var holders = (_account?.Snapshot() ?? []).Where(use => use.Bytes > 0).OrderByDescending(use => use.Bytes)
                .Select(use => $"{use.Holder}:{use.Bytes / 1048576.0:F1}");
            var (bytes, samples) = (Measure(), _peak.Samples + 1);
            _peak = bytes > _peak.Bytes ? new(bytes, string.Join(',', holders), samples) : _peak with { Samples = samples };
        }
    }
}
