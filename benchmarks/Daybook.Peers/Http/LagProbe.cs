using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Peers.Http;

/// <summary>Measures the time from the reply to a deposit until the read model shows it. It polls, because waiting for the projection
/// would make that write sooner.</summary>
internal sealed class LagProbe(IDaybook book, IProjections projections, IReadModel<AccountTotal>? totals)
{
    private const int Accounts = 16;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private Latencies _lags = new();
    private Task _running = Task.CompletedTask;
    private volatile bool _isActive;

    /// <summary>It sends nothing while this is false, because other systems are being measured.</summary>
    public bool IsActive { get => _isActive; set => _isActive = value; }

    public static async Task<LagProbe> StartAsync(IServiceProvider services)
    {
        var book = services.GetRequiredService<IDaybook>();
        for (var i = 0; i < Accounts; i++)
            BenchmarkBook.Accepted(await book.SendAsync(new OpenAccount(NameOf(i), 0), BenchmarkBook.NewId()));
        var probe = new LagProbe(book, services.GetRequiredService<IProjections>(), services.GetService<IReadModel<AccountTotal>>());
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

    /// <summary>Without documents, the read model is the events table, whose checkpoint is committed with its rows.</summary>
    private async ValueTask<bool> ShowsAsync(long sent, Position position) => totals is null
        ? projections.Status.Any(status => status.Partition == position.Partition && status.Checkpoint > position.Offset)
        : (await totals.GetAsync(StreamId.For("account", NameOf(sent)).Value))?.Count > sent / Accounts;

    private async Task RunAsync()
    {
        for (var sent = 0L; ; sent++)
        {
            while (!IsActive)
                await Task.Delay(s_poll);
            var outcome = await book.SendAsync(new Deposit(NameOf(sent), 1), BenchmarkBook.NewId());
            BenchmarkBook.Accepted(outcome);
            var replied = Stopwatch.GetTimestamp();
            do
                await Task.Delay(s_poll);
            while (!await ShowsAsync(sent, ((Outcome.Accepted)outcome).Position));
            lock (_lock)
                _lags.Add(Stopwatch.GetTimestamp() - replied);
        }
    }
}
