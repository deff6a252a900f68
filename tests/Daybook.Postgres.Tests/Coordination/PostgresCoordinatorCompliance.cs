using Daybook.Coordination;
using Daybook.Postgres.Tests.Store;
using Daybook.Servers.Network;
using Daybook.Testing.Compliance;
using Npgsql;

namespace Daybook.Postgres.Tests.Coordination;

/// <summary>The coordinator's compliance suite in a new schema. A restart cuts the first coordinator off, so it releases nothing.</summary>
public abstract class PostgresCoordinatorCompliance : CoordinatorCompliance, IAsyncLifetime
{
    private readonly OpenedParts _parts = new();
    private PostgresOptions _options = new();
    private FaultProxy? _proxy;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _parts.DisposeAsync();

    protected Task RunAsync(string connectionString, string statement)
    {
        _options = OpenedParts.OptionsFor(connectionString) with { Schema = $"c{Guid.NewGuid():N}" };
        return RunAsync(statement);
    }

    protected override async ValueTask<ICoordinator> OpenCoordinatorAsync()
    {
        var settings = new NpgsqlConnectionStringBuilder(_options.ConnectionString);
        _proxy = _parts.Own(FaultProxy.Start(settings.Port));
        settings.Port = _proxy.Port;
        return await _parts.CoordinatorAsync(_options with { ConnectionString = settings.ConnectionString });
    }

    protected override async ValueTask<ICoordinator?> RestartAsync(ICoordinator coordinator)
    {
        await _proxy!.RefuseConnectionsAsync();
        _proxy.CutAll();
        return await _parts.CoordinatorAsync(_options with { Time = new RacingClock() });
    }
}
