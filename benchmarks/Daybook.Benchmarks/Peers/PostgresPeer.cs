using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Npgsql;

namespace Daybook.Benchmarks.Peers;

/// <summary>The same work straight in Postgres: a table of streams with their versions, a table of events,
/// one durable commit for each request.</summary>
internal sealed class PostgresPeer : IAsyncDisposable
{
    private const int Connections = 64;

    private const string Schema = """
        create table streams (id text primary key, version bigint not null, balance bigint not null default 0);
        create table events (position bigint generated always as identity, stream text not null, version bigint not null,
            type text not null, data bytea not null, primary key (stream, version));
        create table receipts (id uuid primary key);
        """;

    private const string Append = """
        with stream as (
            insert into streams (id, version) values ($1, 1) on conflict (id) do update set version = streams.version + 1 returning version)
        insert into events (stream, version, type, data) select $1, version, 'bench.bytes.v1', $2 from stream
        """;

    private const string Transfer = """
        with locked as (select id from streams where id in ($1, $2) order by id for update),
            changed as (
                update streams set version = version + 1, balance = balance + case when id = $1 then -$3 else $3 end
                where id in (select id from locked) and (select balance from streams where id = $1) >= $3 returning id, version)
        insert into events (stream, version, type, data) select id, version, 'bench.changed.v1', $4 from changed
        """;

    private const string TransferOnce = """
        with receipt as (insert into receipts values ($5) on conflict do nothing returning id),
            locked as (select id from streams where id in ($1, $2) and exists (select from receipt) order by id for update),
            changed as (
                update streams set version = version + 1, balance = balance + case when id = $1 then -$3 else $3 end
                where id in (select id from locked) and (select balance from streams where id = $1) >= $3 returning id, version)
        insert into events (stream, version, type, data) select id, version, 'bench.changed.v1', $4 from changed
        """;

    private const string Payment = """
        with locked as (select id from streams where id in ($1, $2, $3) order by id for update),
            changed as (
                update streams set version = version + 1, balance = balance + case id when $1 then -$4 - $5 when $2 then $4 else $5 end
                where id in (select id from locked) and (select balance from streams where id = $1) >= $4 + $5 returning id, version)
        insert into events (stream, version, type, data) select id, version, 'bench.changed.v1', $6 from changed
        """;

    private readonly NpgsqlDataSource _source;

    private PostgresPeer(NpgsqlDataSource source) => _source = source;

    public static async Task<PostgresPeer> PrepareAsync(string connectionString, int accounts, int groups)
    {
        var builder = new NpgsqlConnectionStringBuilder(connectionString) { MaxPoolSize = Connections, MaxAutoPrepare = 10,
            AutoPrepareMinUsages = 1, Timeout = 60 };
        var peer = new PostgresPeer(NpgsqlDataSource.Create(builder.ConnectionString));
        await using var create = peer._source.CreateCommand(Schema);
        await create.ExecuteNonQueryAsync();
        await using var open = peer._source.CreateCommand("insert into streams select unnest($1), 1, 1000000000");
        open.Parameters.Add(new NpgsqlParameter { Value = BenchmarkBook.AccountNames(accounts, groups).ToArray() });
        await open.ExecuteNonQueryAsync();
        return peer;
    }

    /// <summary>One append of one event, to each stream in turn.</summary>
    public Func<int, ValueTask> AppendOperation()
    {
        var data = new byte[AppendScenario.EventBytes];
        var streams = new InTurn<string>(AppendScenario.StreamNames);
        return _ => RunAsync(Append, 1, streams.Next(), data);
    }

    /// <summary>One transfer: the rows locked in one order with the fee account last, an event for each, and one commit.</summary>
    public Func<int, ValueTask> TransferOperation(BenchmarkArguments arguments)
    {
        var data = new byte[12];
        var (pairs, collector) = (TransferScenario.Pairs(arguments), TransferMix.CollectorOf(arguments));
        return _ =>
        {
            var (from, to) = pairs.Next();
            return collector is null ? RunAsync(Transfer, 2, from, to, 1L, data) : RunAsync(Payment, 3, from, to, collector, 1L, 1L, data);
        };
    }

    /// <summary>One transfer with an idempotency key.</summary>
    public ValueTask TransferOnceAsync(Transfer transfer, Guid key) =>
        RunAsync(TransferOnce, 2, transfer.From, transfer.To, transfer.Amount, new byte[12], key);

    public ValueTask DisposeAsync() => _source.DisposeAsync();

    private async ValueTask RunAsync(string sql, int rows, params object[] values)
    {
        await using var command = _source.CreateCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        if (await command.ExecuteNonQueryAsync() != rows)
            throw new InvalidOperationException("The benchmark's statement in Postgres did not write what it should.");
    }
}
