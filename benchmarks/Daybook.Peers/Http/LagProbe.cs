using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Projections;

namespace Daybook.Peers.Http;

/// <summary>Measures the time from the reply to a deposit until the read model shows it. It polls, because waiting for the projection
/// would make that write sooner.</summary>
internal sealed class LagProbe(IDaybook book, IReadModel<AccountTotal> totals)
{
    private const int Accounts = 16;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private Latencies _lags = new();
    private Task _running = Task.CompletedTask;

    public static async Task<LagProbe> StartAsync(IDaybook book, IReadModel<AccountTotal> totals)
    {
        for (var i = 0; i < Accounts; i++)
            BenchmarkBook.Accepted(await book.SendAsync(new OpenAccount(NameOf(i), 0), BenchmarkBook.NewId()));
        var probe = new LagProbe(book, totals);
        probe._running = probe.RunAsync();
        return probe;
    }

    /// <summary>The 99th percentile since the previous call, in microseconds; null if no deposit has appeared.</summary>
    public double? TakeP99()
    {
        if (_running.IsFaulted)
            throw new InvalidOperationException("The probe of the read model failed.", _running.Exception);
        lock (_lock)
        {
            (var lags, _lags) = (_lags, new Latencies());
            return lags.Count > 0 ? lags.Percentile(0.99) : null;
        }
    }

    private static string NameOf(long number) => $"probe-{number % Accounts}";

    private async Task RunAsync()
    {
        for (var sent = 0L; ; sent++)
        {
            BenchmarkBook.Accepted(await book.SendAsync(new Deposit(NameOf(sent), 1), BenchmarkBook.NewId()));
            var replied = Stopwatch.GetTimestamp();
            do
                await Task.Delay(s_poll);
            while (((await totals.GetAsync(StreamId.For("account", NameOf(sent)).Value))?.Count ?? 0) <= sent / Accounts);
            lock (_lock)
                _lags.Add(Stopwatch.GetTimestamp() - replied);
        }
    }
}
