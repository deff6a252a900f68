using System.Data.Common;
using System.Globalization;
using Daybook.Core.Features;
using Daybook.Embedded;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Processes;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Daybook.Postgres.Tests.Events;

/// <summary>A book in a folder whose events table is in PostgreSQL or SQLite. Each opening starts new ledgers.</summary>
internal sealed class TableBook(string? database) : IAsyncDisposable
{
    public const string Postgres = "PostgreSQL", Sqlite = "SQLite";

    private readonly TemporaryFolder _folder = new();
    private Book? _book;

    public static CancellationToken Limit => new CancellationTokenSource(TimeSpan.FromSeconds(120)).Token;

    public Book Book => _book!;

    public string? Database => database;

    public LogLines Log { get; } = new();

    /// <summary>The name of the book's folder and of its schema.</summary>
    public string Place { get; set; } = "daybook";

    public int Partitions { get; set; } = 2;

    public string Folder => _folder[Place];

    public string Table => database is null ? "projection_events" : $"{Place}.projection_events";

    public static async Task<TableBook> InAsync(string sink, SharedPostgres postgres) =>
        new(sink == Postgres ? await postgres.DatabaseAsync() : null);

    public DaybookBuilder Stores(string place)
    {
        var builder = new DaybookBuilder().UseEmbedded(_folder[place]);
        return database is null ? builder : builder.UsePostgresProjections(database, o => o with { Schema = place, RebuildShare = 1 });
    }

    public Task OpenAsync(Func<DaybookBuilder, DaybookBuilder>? with = null, bool hasTable = true) =>
        OpenBareAsync(builder => (with?.Invoke(builder) ?? builder).AddHandlers(typeof(BillingHandlers)), hasTable);

    /// <summary>Opens it without the types of <see cref="BillingHandlers"/>.</summary>
    public async Task OpenBareAsync(Func<DaybookBuilder, DaybookBuilder> with, bool hasTable = true)
    {
        await CloseAsync();
        var builder = with(Stores(Place))
            .Configure(o => (o.Partitions, o.LedgerBytes, o.RecoveryPointEvery, o.CommandWindow) = (Partitions, 1 << 20, 1000, 1000));
        _book = await (hasTable ? builder.AddEventsTable() : builder).OpenAsync(logging: Log);
    }

    public async Task<Outcome.Accepted> SendAsync<T>(T command, CommandOptions? options = null, string? tenant = null)
        where T : notnull
    {
        var scope = tenant is null ? (IDaybook)Book : Book.ForTenant(tenant);
        var accepted = Assert.IsType<Outcome.Accepted>(await scope.SendAsync(command, new CommandId(Guid.NewGuid()), options));
        await scope.PositionsOfAsync(accepted); // every partition has committed it
        return accepted;
    }

    public async Task AppendAsync(string stream, params EventData[] events) => Assert.IsType<Outcome.Accepted>(
        await Book.Streams.AppendAsync(new StreamId(stream), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid())));

    /// <summary>Waits for the table as a redaction does.</summary>
    public async Task PurgeAsync()
    {
        foreach (var status in Book.Partitions)
            await Book.Features.Services.Get<EventsTableFollower>().PurgeAsync(Book.OwnerOf(status.Partition), () => { }, Limit);
    }

    /// <summary>Waits until the table has every event.</summary>
    public async Task CaughtUpAsync()
    {
        foreach (var status in Book.Projections.Status.Where(each => each.Projection.Name == "events" && each.Head.Value > 0))
            await Book.Projections.WaitForAsync("events", new Position(status.Partition, status.Head.Plus(-1)), Limit);
    }

    /// <summary>Waits until the table has exactly the events that a reader of the whole book gets.</summary>
    /// <returns>Their number.</returns>
    public async Task<int> MirroredAsync()
    {
        await CaughtUpAsync();
        var events = await Book.Streams.ReadAllAsync().Select(e => e.Recorded)
            .Where(e => !e.Type.StartsWith("daybook.", StringComparison.Ordinal))
            .OrderBy(e => e.Stream.Value, StringComparer.Ordinal).ThenBy(e => e.Version.Value).ToListAsync();
        var expected = string.Join(' ', events.Select(e => $"{e.Stream}|{e.Version}|{e.Position.Partition}|{e.Position.Offset}"));
        await Wait.UntilAsync(
            async () => await SelectAsync("stream, version, partition, position") == expected, "the table has the events of the book");
        return events.Count;
    }

    public Task<string> SelectAsync(string columns, string where = "true") =>
        QueryAsync($"select {columns} from {Table} where {where} order by stream, version");

    /// <summary>The rows, columns joined by <c>|</c> and rows by a space.</summary>
    public async Task<string> QueryAsync(string sql)
    {
        await using var connection = await ConnectAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var reader = await command.ExecuteReaderAsync();
        var rows = new List<string>();
        while (await reader.ReadAsync())
            rows.Add(string.Join('|', Enumerable.Range(0, reader.FieldCount)
                .Select(i => reader.IsDBNull(i) ? "null" : Convert.ToString(reader.GetValue(i), CultureInfo.InvariantCulture))));
        return string.Join(' ', rows);
    }

    public async Task<DbConnection> ConnectAsync()
    {
        DbConnection connection = database is null
            ? new SqliteConnection($"Data Source={Path.Combine(Folder, "read-models.db")};Pooling=false")
            : new NpgsqlConnection(database);
        await connection.OpenAsync();
        return connection;
    }

    /// <summary>Whether a text is in SQLite's files, or in a row of any build in PostgreSQL.</summary>
    public async Task<bool> HoldsAsync(string text)
    {
        if (database is null) // closing a file in this process would release SQLite's locks on it
        {
            var found = await Tool.RunAsync("bash", ["-c", "cat \"$0\"/read-models.db* | grep -aoF -- \"$1\"; true", Folder, text]);
            return found.Succeeded().Contains(text, StringComparison.Ordinal);
        }
        foreach (var table in (await QueryAsync($"select tablename from pg_tables where schemaname = '{Place}'")).Split(' '))
        {
            if (await QueryAsync($"select count(*) from {Place}.{table} t where strpos(t::text, '{text}') > 0") != "0")
                return true;
        }
        return false;
    }

    public async Task CloseAsync()
    {
        if (_book is not null)
            await _book.DisposeAsync();
        _book = null;
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        _folder.Dispose();
    }
}
