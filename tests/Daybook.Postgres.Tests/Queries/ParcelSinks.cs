using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Embedded.Sqlite;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Servers;

namespace Daybook.Postgres.Tests.Queries;

/// <summary>Puts parcels into each kind of sink.</summary>
public abstract class ParcelSinks(SharedPostgres postgres) : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly Sinks _sinks = new();
    private SqliteProjections? _sqlite;

    public static TheoryData<string> All { get; } =
        ["memory", "SQLite", "PostgreSQL", "memory, tenant", "SQLite, tenant", "PostgreSQL, tenant"];

    private protected string Database { get; private set; } = "";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _sinks.DisposeAsync();
        if (_sqlite is not null)
            await _sqlite.DisposeAsync();
        _folder.Dispose();
    }

    private protected static async Task<string> IdsAsync(DocumentQuery<Parcel> query)
    {
        var page = await query.PageAsync(25);
        var ids = page.Items.Select(item => item.Value.Id).ToList();
        while (page.Next is not null && ids.Count < 1000)
            ids.AddRange((page = await query.PageAsync(25, page.Next)).Items.Select(item => item.Value.Id));
        return string.Join(' ', ids);
    }

    /// <summary>For a tenant, two others get the same parcels.</summary>
    private protected async Task<IReadModel<Parcel>> FillAsync(string name, IReadOnlyList<Parcel> parcels)
    {
        IProjectionSink sink = name.Split(',')[0] switch
        {
            "memory" => new MemoryProjections(),
            "SQLite" => _sqlite = new SqliteProjections(new() { Path = _folder["parcels.db"] }),
            _ => _sinks.Open(Database = await postgres.DatabaseAsync()),
        };
        var writer = sink.Writer(new Parcels());
        await writer.StartAsync(default, new Epoch(1));
        var isScoped = name.Contains(',');
        string[] streams = isScoped ? ["parcel/@tenant:east/1", "parcel/@tenant:north/1", "parcel/@tenant:south/1"] : ["parcel/1"];
        foreach (var (at, stream) in streams.Index())
        {
            var batch = Batches.Of(at * parcels.Count, [.. parcels]);
            var events = batch.Events.Select(e => e with { Recorded = e.Recorded with { Stream = new(stream) } });
            await writer.ApplyAsync(batch with { Events = [.. events] });
        }
        var model = sink.ReadModel(new Parcels());
        return isScoped ? TenantReadModel<Parcel>.Of(model, TenantScope.Named("north"), acceptsStoredKeys: false) : model;
    }
}
