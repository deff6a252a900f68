using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Postgres;
using Daybook.Servers;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>
/// Clients commit transactions with a row and a queued command, on the PostgreSQL that also has the book. It compares the relay's rate
/// with theirs, and the CPU time of a command before and after many were relayed. Autovacuum is off for the outbox, so dead rows stay.
/// </summary>
internal sealed class OutboxScenario : IScenario
{
    private const int FillStep = 20_000;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        await server.QueryAsync($"""
            {PostgresOutbox.CreateTableSql()};
            alter table daybook_outbox set (autovacuum_enabled = false);
            create table orders (id bigint generated always as identity primary key)
            """);
        await using var source = NpgsqlDataSource.Create(server.ConnectionString);
        await using var book = await new DaybookBuilder().UsePostgres(server.ConnectionString).UseAccounts().AddPostgresOutbox(source)
            .Configure(options => options.Partitions = arguments.Partitions).OpenAsync();
        await BenchmarkBook.OpenAccountsAsync(book, arguments.Accounts);
        var (bench, history) = (new Bench(server, source, book, arguments), arguments.Events ?? 1_000_000);

        await bench.MeasureAsync(); // warms up
        await server.QueryAsync("truncate daybook_outbox");
        var fresh = await bench.MeasureAsync();
        var filling = Stopwatch.StartNew();
        for (var filled = 0L; filled < history; filled += FillStep)
            await bench.FillAsync(Math.Min(FillStep, history - filled));
        var backlogRate = history / filling.Elapsed.TotalSeconds;
        var aged = await bench.MeasureAsync();
        await bench.VerifyAsync();

        new Report("outbox", arguments.Json).Add("committed_per_s", fresh.Committed).Add("ops_per_s", fresh.Relayed)
            .Add("relayed_of_committed", fresh.Relayed / fresh.Committed).Add("backlog_per_s", backlogRate).Add("history", history)
            .Add("aged_per_s", aged.Relayed).Add("cpu_us", fresh.Cpu).Add("aged_cpu_us", aged.Cpu)
            .Add("aged_cost_of_fresh", aged.Cpu / fresh.Cpu).Print();
    }

    private sealed class Bench(PostgresServer server, NpgsqlDataSource source, Book book, BenchmarkArguments arguments)
    {
        private long _queued;

        private TimeSpan Cpu => Environment.CpuUsage.TotalTime + ProcessMeter.CpuWithChildrenOf(server.Id);

        /// <summary>The relay's rate counts until the table is empty.</summary>
        public async Task<(double Committed, double Relayed, double Cpu)> MeasureAsync()
        {
            var (before, cpu, watch) = (_queued, Cpu, Stopwatch.StartNew());
            await Task.WhenAll(Enumerable.Range(0, arguments.InFlight ?? 32).Select(async _ =>
            {
                while (watch.Elapsed.TotalSeconds < arguments.Seconds)
                    await CommitAsync("insert into orders default values");
            }));
            var (count, committing) = (_queued - before, watch.Elapsed.TotalSeconds);
            await EmptiedAsync();
            return (count / committing, count / watch.Elapsed.TotalSeconds, (Cpu - cpu).TotalMicroseconds / count);
        }

        /// <summary>Copies a row in the server, each copy with its own id and transaction and the next account, and has them relayed.
        /// </summary>
        public async Task FillAsync(long count)
        {
            var prefix = Guid.CreateVersion7().ToString()[..24];
            var accounts = string.Join(',', BenchmarkBook.AccountNames(arguments.Accounts));
            var original = BenchmarkBook.AccountName((int)((_queued + 1) % arguments.Accounts));
            await CommitAsync($"""
                insert into daybook_outbox
                select left(key, 16) || 'f' || lpad(to_hex(n), 15, '0') || right(key, 10),
                    overlay(regexp_replace(content, '(?<=["/]){original}(?=")',
                        (string_to_array('{accounts}', ','))[1 + n % {arguments.Accounts}], 'g')
                        placing '{prefix}' || lpad(to_hex(n), 12, '0') from strpos(content, '"id":"') + 6)
                from (select * from daybook_outbox order by key desc limit 1) last, generate_series(2, {count}) n
                """);
            _queued += count - 1;
            await EmptiedAsync();
        }

        public async Task VerifyAsync()
        {
            var deposited = 0L;
            foreach (var account in BenchmarkBook.AccountNames(arguments.Accounts))
                deposited += (await book.ReadAsync<Account>(account)).State!.Balance - BenchmarkBook.OpeningBalance;
            if (deposited != _queued)
                throw new InvalidOperationException($"{_queued} deposits were queued, but {deposited} took effect.");
        }

        private async Task CommitAsync(string sql)
        {
            await using var connection = await source.OpenConnectionAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            var account = (int)(Interlocked.Increment(ref _queued) % arguments.Accounts);
            await transaction.EnqueueAsync(book, new Deposit(BenchmarkBook.AccountName(account), 1));
            await using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync();
            await transaction.CommitAsync();
        }

        private Task EmptiedAsync() => Wait.UntilAsync(
            async () =>
            {
                await using var command = source.CreateCommand("select max(key) from daybook_outbox");
                return await command.ExecuteScalarAsync() is DBNull;
            },
            "the outbox was empty");
    }
}
