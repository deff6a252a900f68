using Daybook.Diagnostics;
using Daybook.Scheduling;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting;

/// <summary>
/// Logs what the <c>progress</c> check finds, even if nothing probes it: when work gets stuck, once a minute while it is, and when it
/// continues. Partitions without an owner are left out; they log their own failures, and a standby owns none.
/// </summary>
[Unsupervised("It only reads status from memory, and runs while there is no book to supervise it.")]
internal sealed partial class ProgressLog(IBookHost host, TimeProvider time, ILogger logger) : IHostedService, IDisposable
{
    private const int MostNamed = 5;
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    private readonly ProgressWatch _watch = new(time);
    private readonly ConditionLog _stuck = new(time);
    private ITimer? _timer;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (!BuildTool.IsRunning)
            _timer ??= time.CreateTimer(_ => Look(), null, s_interval, s_interval);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose() => Interlocked.Exchange(ref _timer, null)?.Dispose();

    private void Look()
    {
        try
        {
            var book = host.Local!;
            var owned = book.Partitions.Where(partition => partition.IsOwned).ToList();
            var stuck = _watch.Look(owned, book.Projections.Status).Concat(ProgressWatch.Look(book)).ToList();
            if (stuck.Count == 0 && _stuck.End(out var episode))
                LogEnded(logger, episode.Duration);
            else if (stuck.Count > 0 && _stuck.Observe(out _))
                LogStuck(logger, stuck.Count, string.Join("; ", stuck.Take(MostNamed).Select(part => $"{part.Key} {part.Value}")));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The book is closing, or its store cannot be asked. An exception in a timer would end the process.
        }
    }

    [LoggerMessage(2010, LogLevel.Warning, "The progress check fails ({Count} stuck): {Reasons}")]
    private static partial void LogStuck(ILogger logger, int count, string reasons);

    [LoggerMessage(2011, LogLevel.Information, "The progress check passes again after {Duration}")]
    private static partial void LogEnded(ILogger logger, TimeSpan duration);
}
