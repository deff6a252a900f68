using System.Text;
using Daybook.Ledgers;
using Daybook.Postgres.Ledgers;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Network;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>Ledger stores on one new schema, each standing for a process. Their timeout expires only when a test skips the time.</summary>
internal sealed class LedgerStores(string connectionString) : IAsyncDisposable
{
    private readonly List<PostgresLedgerStore> _opened = [];

    internal SkippingTime Time { get; } = new();

    internal PostgresOptions Options => field ??= new()
    {
        ConnectionString = connectionString, Schema = $"s{Guid.NewGuid():N}", RequiresFsync = false, Timeout = Wait.Limit, Time = Time,
    };

    internal static string Through(FaultProxy proxy) => $"Host=127.0.0.1;Port={proxy.Port};Database=postgres;Username=postgres";

    internal async Task<PostgresLedgerStore> OpenAsync(Func<PostgresOptions, PostgresOptions>? with = null)
    {
        var store = await PostgresLedgerStore.OpenAsync(with?.Invoke(Options) ?? Options);
        _opened.Add(store);
        return store;
    }

    internal Task<PostgresLedgerStore> OpenAsync(FaultProxy proxy) => OpenAsync(o => o with { ConnectionString = Through(proxy) });

    /// <summary>Runs a statement in which <c>$.</c> stands for the schema.</summary>
    internal Task<string> QueryAsync(string sql) =>
        Sql.QueryAsync(connectionString, sql.Replace("$.", $"{Options.StoreSchema}.", StringComparison.Ordinal));

    /// <summary>Makes appends fail as on a full disk, until the function <c>no_room</c> is dropped.</summary>
    internal Task FillDiskAsync() => QueryAsync("""
        create function $.no_room() returns trigger language plpgsql as 'begin raise disk_full; end';
        create trigger no_room before insert on $.entries execute function $.no_room()
        """);

    public async ValueTask DisposeAsync()
    {
        foreach (var store in _opened)
            await store.DisposeAsync();
    }
}

/// <summary>Entries as words.</summary>
internal static class Words
{
    internal static Task<EntryId> AppendAsync(this ILedgerWriter writer, string word) => writer.AppendAsync(Encoding.UTF8.GetBytes(word));

    /// <summary>Recovers a ledger, and returns its entries separated by spaces.</summary>
    internal static async Task<string> RecoverWordsAsync(this ILedgerStore store, LedgerId ledger)
    {
        var reader = await store.RecoverAsync(ledger);
        var entries = await reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed).ToListAsync();
        return string.Join(' ', entries.Select(entry => Encoding.UTF8.GetString(entry.Data.Span)));
    }

    /// <summary>The error of a call that must fail.</summary>
    internal static Task<DaybookException> ErrorAsync(this Task call) =>
        Assert.ThrowsAnyAsync<DaybookException>(() => call.WaitAsync(Wait.Limit));
}
