using System.Globalization;
using System.Net;
using Daybook.Hosting;
using Daybook.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;

namespace Daybook.Orleans.Silo;

/// <summary>
/// A replica on PostgreSQL for tests to stop, freeze and kill. It reads one order per line, and prints the order and its result. Its
/// clients never retry, so every failure is counted.
/// </summary>
public sealed class Replica(IDaybook book, IBookStatus status, HealthCheckService health)
{
    private const int Clients = 8;

    private Task _working = Task.CompletedTask;
    private volatile bool _isWorking;
    private int _filled;
    private string? _failure;

    /// <param name="postgres">The book.</param>
    /// <param name="kind"><c>one</c> owner, <c>spread</c> partitions, one owner with the streams of <c>grains</c>, or one
    /// owner with replicas that advertise a port at which they do not listen: <c>at:PORT</c>.</param>
    public static async Task RunAsync(string postgres, string kind)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.AddDaybook(book => (kind == "grains" ? book.AddGrainStreams() : book)
            .UsePostgres(postgres, options => options with { RequiresFsync = false })
            .OnReplicas(options => (options.SpreadPartitions, options.Address) = (kind == "spread", IPAddress.Loopback))
            .Configure(options => options.RequestTimeout = options.HandlerTimeout = TimeSpan.FromMinutes(1))
            .AddHandlers(typeof(PurseHandlers)).AddProjection<PurseTotals, PurseTotal>());
        if (kind.Split(':') is ["at", var port])
            builder.Services.PostConfigure<EndpointOptions>(options => (options.SiloPort, options.SiloListeningEndpoint) =
                (int.Parse(port, CultureInfo.InvariantCulture), new IPEndPoint(IPAddress.Loopback, 0)));
        using var host = builder.Build();
        await host.StartAsync();
        Console.WriteLine("started");
        _ = Task.Run(ActivatorUtilities.CreateInstance<Replica>(host.Services).ObeyAsync);
        await host.WaitForShutdownAsync();
    }

    private async Task ObeyAsync()
    {
        while (Console.ReadLine() is { } order)
        {
            try
            {
                Console.WriteLine($"{order}: {await CarryOutAsync(order)}");
            }
            catch (DaybookException e)
            {
                Console.WriteLine($"{order}: {e.Message}");
            }
        }
    }

    private async Task<object> CarryOutAsync(string order)
    {
        switch (order)
        {
            case "owned":
                return status.Partitions.Count(partition => partition.IsOwned);
            case "connected":
                return (await health.CheckHealthAsync(check => check.Name == "daybook.replicas")).Status == HealthStatus.Healthy ? 1 : 0;
            case "work":
                _isWorking = true;
                _working = Task.WhenAll(Enumerable.Range(0, Clients).Select(WorkAsync));
                return Clients;
            case "filled":
                return _failure ?? (object)Volatile.Read(ref _filled);
            case "rest":
                _isWorking = false;
                await _working;
                return _failure ?? (object)_filled;
            default:
                var purses = await Task.WhenAll(Enumerable.Range(0, Clients).Select(i => book.ReadAsync<Purse>($"p{i}").AsTask()));
                return purses.Sum(purse => purse.State?.Coins ?? 0);
        }
    }

    /// <summary>Puts a coin into a purse, and pays it to the next one.</summary>
    private async Task WorkAsync(int client)
    {
        try
        {
            while (_isWorking)
            {
                await SendAsync(new Fill($"p{client}", 1));
                await SendAsync(new Pay($"p{client}", $"p{(client + 1) % Clients}", 1));
                Interlocked.Increment(ref _filled);
            }
        }
        catch (Exception e)
        {
            _failure ??= e.Message;
        }
    }

    private async Task SendAsync<TCommand>(TCommand command)
        where TCommand : notnull
    {
        if (await book.SendAsync(command, new CommandId(Guid.NewGuid())) is not Outcome.Accepted and var outcome)
            throw new InvalidOperationException($"{command} ended as {outcome}");
    }
}
