using System.Globalization;
using System.Net;
using Daybook.Benchmarks.Scenarios;
using Daybook.Hosting;
using Daybook.Orleans;
using Daybook.Postgres;
using Daybook.Servers;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Peers.Replicas;

/// <summary>What the replicas of a book have in common.</summary>
/// <param name="Database">The connection string.</param>
/// <param name="Partitions">The number of partitions.</param>
/// <param name="Projects">Whether the book has a projection.</param>
/// <param name="Spreads">Whether each replica owns some of the partitions.</param>
/// <param name="Groups">The number of placement groups; 0 for none.</param>
internal sealed record ReplicaSettings(string Database, int Partitions, bool Projects = false, bool Spreads = false, int Groups = 0);

/// <summary>A replica of a book on PostgreSQL with the default options, in this process or in a child.</summary>
internal sealed class Replica(IHost host) : IAsyncDisposable
{
    /// <summary>The first argument of a child process.</summary>
    public const string Verb = "replica";

    private const string Started = "started";
    private const string Owns = "owns";

    public IDaybook Book => host.Services.GetRequiredService<IDaybook>();

    public bool IsOwner => host.Services.GetRequiredService<IBookStatus>().Partitions is { Count: > 0 } partitions
        && partitions.All(partition => partition.IsOwned);

    public static async Task<Replica> StartAsync(ReplicaSettings settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddDaybook(book =>
        {
            book.UsePostgres(settings.Database).UseAccounts().UseGroups(settings.Groups)
                .Configure(options => options.Partitions = settings.Partitions)
                .OnReplicas(replicas => (replicas.Address, replicas.SpreadPartitions) = (IPAddress.Loopback, settings.Spreads));
            if (settings.Projects)
                book.AddProjection<AccountTotals, AccountTotal>();
        });
        var started = builder.Build();
        await started.StartAsync();
        return new Replica(started);
    }

    /// <summary>Starts a child process, and waits until it has joined or, if it is the first, until it owns the book.</summary>
    public static async Task<ServerProcess> StartProcessAsync(ReplicaSettings settings, bool isFirst)
    {
        var process = ServerProcess.Start("dotnet", ["exec", typeof(Replica).Assembly.Location,
            Verb, settings.Database, $"{settings.Partitions}", $"{settings.Projects}", $"{settings.Spreads}", $"{settings.Groups}"]);
        await process.ReadLineAsync(isFirst ? Owns : Started);
        return process;
    }

    /// <summary>The child process. It runs until it is killed.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        var settings = new ReplicaSettings(args[0], int.Parse(args[1], CultureInfo.InvariantCulture), bool.Parse(args[2]),
            bool.Parse(args[3]), int.Parse(args[4], CultureInfo.InvariantCulture));
        var replica = await StartAsync(settings);
        Console.WriteLine(Started);
        while (!replica.IsOwner)
            await Task.Delay(TimeSpan.FromMilliseconds(250));
        Console.WriteLine(Owns);
        await Task.Delay(Timeout.InfiniteTimeSpan);
        return 0;
    }

    public Task OwnsAsync() => Wait.UntilAsync(() => IsOwner, "the replica owned the book");

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }
}
