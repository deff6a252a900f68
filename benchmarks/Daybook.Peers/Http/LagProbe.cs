using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Projections;
using Marten;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Peers.Http;

/// <summary>Measures the time from the reply to a deposit until the read model shows it. It polls, because waiting for the projection
/// would make that write sooner.</summary>
/// <param name="deposit">Sends the deposit with a number, and returns a function that says whether the read model shows it.</param>
internal sealed class LagProbe(Func<long, Task<Func<Task<bool>>>> deposit)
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
        return Start(async sent =>
        {
            var outcome = await book.SendAsync(new Deposit(NameOf(sent), 1), BenchmarkBook.NewId());
            BenchmarkBook.Accepted(outcome);
            return () => ShowsAsync(services, sent, ((Outcome.Accepted)outcome).Position);
        });
    }

    public static async Task<LagProbe> StartAsync(IDocumentStore store)
    {
        for (var i = 0; i < Accounts; i++)
            await MartenSystem.AppendAsync(store, NameOf(i), new Opened(0));
        return Start(async sent =>
        {
            await MartenSystem.AppendAsync(store, NameOf(sent), new Changed(1));
            return async () => await MartenSystem.BalanceAsync(store, NameOf(sent)) > sent / Accounts;
        });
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
    private static async Task<bool> ShowsAsync(IServiceProvider services, long sent, Position position)
    {
        if (services.GetService<IReadModel<AccountTotal>>() is { } totals)
            return (await totals.AllowStale().GetAsync(StreamId.For("account", NameOf(sent)).Value))?.Count > sent / Accounts;
        return services.GetRequiredService<IProjections>().Status
            .Any(status => status.Partition == position.Partition && status.Checkpoint > position.Offset);
    }

    private static LagProbe Start(Func<long, Task<Func<Task<bool>>>> deposit)
    {
        var probe = new LagProbe(deposit);
        probe._running = probe.RunAsync();
        return probe;
    }

    private async Task RunAsync()
    {
        for (var sent = 0L; ; sent++)
        {
            while (!IsActive)
                await Task.Delay(s_poll);
            var showsAsync = await deposit(sent);
            var replied = Stopwatch.GetTimestamp();
            do
                await Task.Delay(s_poll);
            while (!await showsAsync());
            lock (_lock)
                _lags.Add(Stopwatch.GetTimestamp() - replied);
        }
    }
}
