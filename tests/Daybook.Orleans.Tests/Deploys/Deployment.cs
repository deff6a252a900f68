using System.Net;
using Daybook.Hosting;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Servers.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Daybook.Orleans.Tests.Deploys;

public enum Topology
{
    Standbys,
    Replicas,
    Spread,
}

public sealed class DeployServer() : SharedServer<PostgresServer>(() => PostgresServer.StartAsync()), IAsyncLifetime
{
    private int _databases;

    public async Task<string> DatabaseAsync()
    {
        var (server, name) = (await StartedAsync(), $"d{Interlocked.Increment(ref _databases)}");
        await server.QueryAsync($"create database {name}");
        return server.ConnectionStringTo(name);
    }
}

/// <summary>The processes of one application, as hosts in this process.</summary>
/// <param name="store">Chooses where the book and its read models are.</param>
/// <param name="database">The connection string, if they are in PostgreSQL.</param>
internal sealed class Deployment(Action<DaybookBuilder> store, string? database = null) : IAsyncDisposable
{
    private readonly List<Instance> _running = [];
    private readonly ClusterLog _log = new();
    private readonly NpgsqlDataSource? _sql = database is null ? null : NpgsqlDataSource.Create(database);
    private int _started;

    public static Deployment On(string database, Topology topology) => new(
        book =>
        {
            book.UsePostgres(database, options => options with { RequiresFsync = false, LeaseTime = TimeSpan.FromSeconds(20) });
            if (topology != Topology.Standbys)
                book.OnReplicas(options => (options.SpreadPartitions, options.Address) = (topology == Topology.Spread, IPAddress.Loopback));
        },
        database);

    /// <summary>Reads wait as long as a test may take, unless <paramref name="options"/> says otherwise.</summary>
    public async Task<Instance> StartAsync(
        Action<DaybookBuilder> release, Brake? brake = null, Func<ProjectionOptions, ProjectionOptions>? options = null)
    {
        var builder = Host.CreateApplicationBuilder();
        _log.Capture(builder.Logging, $"process{_started++}");
        builder.Services.AddSingleton(brake ?? new Brake());
        builder.AddDaybook(book =>
        {
            store(book);
            release(book.AddHandlers(typeof(DealHandlers))
                .Configure(o => (o.Partitions, o.RequestTimeout, o.HandlerTimeout) = (4, Wait.Limit, Wait.Limit))
                .ConfigureProjections(o => (options ?? (same => same))(
                    o with { MaxRetryDelay = o.FirstRetryDelay, ReadModelWait = Wait.Limit, OverdueAfter = Wait.Limit })));
        });
        var instance = new Instance(builder.Build());
        _running.Add(instance);
        using var limit = new CancellationTokenSource(Wait.Limit);
        await instance.Host.StartAsync(limit.Token);
        return instance;
    }

    /// <summary>Starts a process, and waits until it accepts commands.</summary>
    public async Task<Instance> StartReadyAsync(
        Action<DaybookBuilder> release, Brake? brake = null, Func<ProjectionOptions, ProjectionOptions>? options = null)
    {
        var instance = await StartAsync(release, brake, options);
        await instance.BecomesAsync("ready", HealthStatus.Healthy);
        return instance;
    }

    public async Task StopAsync(Instance instance)
    {
        _running.Remove(instance);
        await instance.Host.StopAsync();
        instance.Host.Dispose();
    }

    public async Task<long> QueryAsync(string sql)
    {
        await using var command = _sql!.CreateCommand($"select coalesce(({sql}), 0)::bigint");
        return (long)(await command.ExecuteScalarAsync())!;
    }

    /// <summary>The version whose documents the view without a version shows.</summary>
    public Task<long> ShownVersionAsync() => QueryAsync("select max((document->>'Version')::int) from daybook.projection_lines");

    public async ValueTask DisposeAsync()
    {
        ClusterTest.Output?.WriteLine(_log.Tail);
        while (_running.Count > 0)
            await StopAsync(_running[^1]);
        if (_sql is not null)
            await _sql.DisposeAsync();
    }
}

internal sealed record Instance(IHost Host)
{
    public IProjections Projections => Get<IProjections>();

    public IReadModel<Line> Lines => Get<IReadModel<Line>>();

    public T Get<T>()
        where T : notnull => Host.Services.GetRequiredService<T>();

    public async Task<HealthReportEntry> CheckAsync(string tag) =>
        (await Get<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(tag))).Entries.Values.MinBy(entry => entry.Status);

    public Task BecomesAsync(string tag, HealthStatus status)
    {
        var rest = new ClientRest();
        return Wait.UntilAsync(async () =>
        {
            await rest.AfterRequestAsync();
            return (await CheckAsync(tag)).Status == status;
        }, $"the {tag} check was {status}");
    }

    public async Task<IReadOnlyList<Position>> SignAsync(int deal)
    {
        var outcome = await Get<IDaybook>().SendAsync(new Sign($"buyer{deal}", $"seller{deal}", deal), CommandId.From("deal", $"{deal}"));
        return await Get<IDaybook>().PositionsOfAsync(Assert.IsType<Outcome.Accepted>(outcome));
    }

    /// <summary>Signs deals, and waits until a projection shows each.</summary>
    public async Task SignAsync(int first, int count, string? shownBy = "lines")
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        foreach (var positions in await Task.WhenAll(Enumerable.Range(first, count).Select(SignAsync)))
        {
            if (shownBy is not null)
                await Projections.WaitForAsync(shownBy, positions, limit.Token);
        }
    }

    /// <summary>Expects that the documents cannot be read.</summary>
    /// <returns>The message of the error.</returns>
    public async Task<string> RefusesAsync()
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await Lines.Query().CountAsync());
        Assert.Equal(ErrorCode.Unavailable, refused.Code);
        return refused.Message;
    }

    /// <summary>Counts the documents, as a client that retries transient errors.</summary>
    /// <param name="allowsStale">A standby cannot ask the owner what it has acknowledged.</param>
    public async Task<long> CountAsync(bool allowsStale = false)
    {
        long? count = null;
        await Wait.UntilAsync(
            async () =>
            {
                try
                {
                    count = await (allowsStale ? Lines.AllowStale() : Lines).Query().CountAsync();
                }
                catch (DaybookException e) when (e.IsTransient)
                {
                    // Not caught up yet.
                }
                return count is not null;
            },
            "the read model could be read");
        return count!.Value;
    }
}
