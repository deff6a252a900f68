using Daybook.Benchmarks;
using Daybook.Hosting;
using Daybook.Orleans;
using Daybook.Postgres;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Daybook.Peers.Providers;

/// <summary>One silo in this process whose grains are stored in a new PostgreSQL server, by Daybook's providers or by Orleans'.</summary>
internal sealed class ProviderSilo(PostgresServer server, IHost host) : IAsyncDisposable
{
    private const string SourceVariable = "ORLEANS_SOURCE";
    private const int Connections = 32;

    public IGrainFactory Grains => host.Services.GetRequiredService<IGrainFactory>();

    public static async Task<ProviderSilo> StartDaybookAsync(BenchmarkArguments arguments)
    {
        var server = await PostgresSystem.StartServerAsync();
        return await StartAsync(server, builder => builder
            .UseOrleans(silo => silo.AddDaybookGrainStorageAsDefault().AddDaybookLogConsistencyProviderAsDefault())
            .AddDaybook(book => book.UsePostgres(server.ConnectionString).AddGrainStreams()
                .Configure(options => options.Partitions = arguments.Partitions)));
    }

    public static async Task<ProviderSilo> StartAdoNetAsync(BenchmarkArguments arguments)
    {
        var (schema, server) = (ReadAdoNetSchema(), await PostgresSystem.StartServerAsync());
        await using (var source = NpgsqlDataSource.Create(server.ConnectionString))
        await using (var command = source.CreateCommand(schema))
            await command.ExecuteNonQueryAsync();
        var connection = $"{server.ConnectionString};Maximum Pool Size={Connections};Max Auto Prepare=20;No Reset On Close=true";
        return await StartAsync(server, builder => builder.UseOrleans(silo => silo.AddLogStorageBasedLogConsistencyProviderAsDefault()
            .AddAdoNetGrainStorageAsDefault(options => (options.Invariant, options.ConnectionString) = ("Npgsql", connection))));
    }

    /// <summary>The package of the provider lacks its SQL scripts.</summary>
    public static string ReadAdoNetSchema()
    {
        var source = Environment.GetEnvironmentVariable(SourceVariable) ?? throw new InvalidOperationException(
            $"Orleans' ADO.NET provider needs its SQL scripts. Set {SourceVariable} to a clone of github.com/dotnet/orleans.");
        string[] scripts = ["Shared/PostgreSQL-Main.sql", "Orleans.Persistence.AdoNet/PostgreSQL-Persistence.sql"];
        return string.Join('\n', scripts.Select(script => File.ReadAllText(Path.Combine(source, "src/AdoNet", script))));
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
        await server.DisposeAsync();
    }

    private static async Task<ProviderSilo> StartAsync(PostgresServer server, Action<IHostApplicationBuilder> addProviders)
    {
        using var ports = new FreePorts();
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleans(silo => silo.UseLocalhostClustering(ports.Take(), ports.Take()));
        addProviders(builder);
        var host = builder.Build();
        await host.StartAsync();
        return new ProviderSilo(server, host);
    }
}
