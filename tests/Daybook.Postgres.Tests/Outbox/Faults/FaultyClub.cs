using System.Text;
using System.Text.RegularExpressions;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Network;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Daybook.Postgres.Tests.Outbox.Faults;

/// <summary>An application whose requests and relays share a pool of two connections, behind a proxy that cuts them at a chosen call.
/// </summary>
internal sealed partial class FaultyClub : IAsyncDisposable
{
    private readonly string _database;
    private readonly FaultProxy _proxy;

    public FaultyClub(string database)
    {
        (_database, _proxy) = (database, FaultProxy.Start(new NpgsqlConnectionStringBuilder(database).Port));
        Source = NpgsqlDataSource.Create(
            $"{database};Port={_proxy.Port};Pooling=true;Maximum Pool Size=2;Timeout=60;SSL Mode=Disable;GSS Encryption Mode=Disable");
    }

    public ClubHost Club { get; } = new();

    public NpgsqlDataSource Source { get; }

    public async Task StartAsync(bool retries, Action<DbContextOptionsBuilder>? configure = null)
    {
        Club.BeforeStart = () => QueryAsync($"{PostgresOutbox.CreateTableSql("plain")}; select 1");
        await Club.StartAsync(
            options =>
            {
                options.UseNpgsql(Source, npgsql => _ = retries ? npgsql.EnableRetryOnFailure(9, TimeSpan.Zero, null) : npgsql);
                configure?.Invoke(options);
            },
            book => book.AddHandlers(typeof(DiaryHandlers)).AddHandlers(typeof(WalletHandlers)).AddPostgresOutbox(Source, "plain"));
    }

    public Task<string> QueryAsync(string sql) => Sql.QueryAsync(_database, sql);

    /// <summary>Runs the work twice for each of its database calls: once the request is lost, and once the response.</summary>
    /// <param name="work">Gets the number of the run.</param>
    /// <param name="ofRelay">Whether the relay's calls fail instead.</param>
    /// <returns>For each run, whether it has returned without an exception. The last one had no fault.</returns>
    public async Task<List<bool>> RunAsync(Func<int, Task> work, bool ofRelay = false)
    {
        var results = new List<bool>();
        for (var hasFailed = true; hasFailed;)
        {
            await AwaitTransactionsAsync();
            var (calls, losesResponse) = (results.Count / 2 + 1, results.Count % 2 == 1);
            _proxy.BeforeServer = bytes =>
            {
                var text = Encoding.ASCII.GetString(bytes.Span);
                if (text[0] is not ('P' or 'Q') || RelayStatement().IsMatch(text) != ofRelay || Interlocked.Decrement(ref calls) != 0)
                    return Task.CompletedTask;
                _proxy.BeforeClients = _ => CutAsync();
                return losesResponse ? Task.CompletedTask : CutAsync();
            };
            var error = await Record.ExceptionAsync(() => work(results.Count));
            (_proxy.BeforeServer, _proxy.BeforeClients, hasFailed) = (null, null, calls <= 0);
            Assert.True(error is null || (hasFailed && IsOfDatabase(error)), $"Run {results.Count}: {error}");
            results.Add(error is null);
        }
        await Servers.Wait.UntilAsync(
            async () => await QueryAsync("select count(*) from (select from daybook_outbox union all select from plain) rows") == "0",
            "the outboxes were empty");
        return results;
    }

    /// <summary>EF Core ignores a failure to release its savepoint. Npgsql then rejects the next use of the transaction.</summary>
    public static bool IsOfDatabase(Exception? error) =>
        error is NpgsqlException or System.Transactions.TransactionException or InvalidOperationException { Source: "Npgsql" }
        || (error is not null && IsOfDatabase(error.InnerException));

    public async ValueTask DisposeAsync()
    {
        await Club.DisposeAsync();
        await Source.DisposeAsync();
        await _proxy.DisposeAsync();
    }

    private Task CutAsync()
    {
        _proxy.BeforeClients = null;
        _proxy.CutAll();
        Source.Clear();
        return Task.CompletedTask;
    }

    /// <summary>The server may still be ending a transaction whose connection was cut.</summary>
    private Task<string> AwaitTransactionsAsync() => QueryAsync("do $$ begin lock table \"Members\"; end $$; select 1");

    [GeneratedRegex("FROM daybook_outbox AS|from \"plain\" where|pg_xact_status|current_setting\\(name\\)")]
    private static partial Regex RelayStatement();
}
