using System.Text.Json;
using Daybook.Cluster.Tests.Books;
using Daybook.Core.Log;
using Daybook.Embedded.Subjects;
using Daybook.Postgres.Subjects;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Subjects;

namespace Daybook.Cluster.Tests.Postgres;

/// <summary>The tool looks at a book in PostgreSQL, checks it, and prepares its database.</summary>
[Integration]
public sealed class ToolOnPostgresTests(PostgresTest.SharedPostgres shared) : PostgresTest(shared)
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Reading_commands_need_only_the_right_to_select_and_take_nothing_over()
    {
        var place = await NewPlaceAsync();
        await using var book = await place.Book().OpenAsync();
        var (id, reader) = (new CommandId(Guid.NewGuid()), $"reader_{place.Schema}");
        await Load.SendAsync(book, 20);
        await book.SendAsync(new Pass("a", "b", 1), id);
        await place.SqlAsync($"""
            create role {reader} login;
            grant usage on schema {place.Schema}_store to {reader};
            grant select on all tables in schema {place.Schema}_store to {reader}
            """);
        string[] address = ["--book", place.AddressOf(reader)];
        await Wait.UntilAsync(async () => (await ToolAsync(0, ["export", .. address])).Count('\n') == 42, "all events can be read");

        string[][] commands =
        [
            ["status"], ["streams", "list"], ["events", "tail"], ["outcome", $"{id.Value}"], ["transactions", "list"],
            ["dead-letters", "list"], ["ledgers", "list"], ["verify"],
        ];
        foreach (var command in commands)
            await ToolAsync(0, [.. command, .. address]);

        var leases = JsonElement.Parse(await ToolAsync(0, ["leases", "list", "--json", .. address])).EnumerateArray().ToArray();
        Assert.Equal(2, leases.Length);
        Assert.All(leases, lease =>
            Assert.Contains($"{Environment.ProcessId}", lease.GetProperty("owner").GetString(), StringComparison.Ordinal));
        Assert.True(await Load.TrySendAsync(book, 20));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Doctor_reports_a_leaked_ledger_until_an_owner_has_swept_it()
    {
        var place = await NewPlaceAsync();
        await using (var first = await place.Book().OpenAsync())
        {
            var origin = first.OwnerOf(default).Journal.Side.Origin(LedgerPurpose.RecoveryPoint);
            await using var leaked = await first.Storage.Value!.Ledgers.CreateAsync(origin.ToBytes());
            await leaked.AppendAsync(new byte[] { 1 });
        }
        await using (var second = await place.Book().OpenAsync())
        {
            Assert.Contains("wrong  unused ledgers", await ToolAsync(1, "doctor", "--book", place.Address), StringComparison.Ordinal);
            await second.OwnerOf(default).Journal.ChangeAsync((now, _) => new(now with { Swept = null }), default); // as 0.2.0 does
        }

        await using var book = await place.Book().OpenAsync();
        await Wait.UntilAsync(() => book.OwnerOf(default).Journal.Manifest.Swept is not null, "the store was swept");

        Assert.DoesNotContain("unused ledgers", await ToolAsync(0, "doctor", "--book", place.Address), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Only_a_forced_loss_warns_that_it_stops_a_running_book()
    {
        var place = await NewPlaceAsync();
        await (await place.Book().OpenAsync()).DisposeAsync();
        string[] words = ["failover", "accept-loss", "--book", place.Address];

        Assert.DoesNotContain("Warning", await ToolAsync(0, words), StringComparison.Ordinal);
        Assert.StartsWith("Warning: --force stops a running book", await ToolAsync(0, [.. words, "--force"]), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Mistyped_schema_is_an_error_and_is_not_created()
    {
        var (place, other) = (await NewPlaceAsync(), await NewPlaceAsync());
        string[][] commands =
        [
            ["status"], ["bench"], ["backup", "--to", Folder["backups"]], ["promote", "--to", other.Address],
            ["repartition", "--to", other.Address, "--partitions", "3"], ["reactions", "retire", "thanks"], ["failover", "accept-loss"],
            ["delete", "--dry-run"],
        ];
        foreach (var command in commands)
            Assert.Contains("has no book", await ToolAsync(2, [.. command, "--book", place.Address]), StringComparison.Ordinal);

        Assert.Contains("the first start creates it", await ToolAsync(0, "doctor", "--book", place.Address), StringComparison.Ordinal);
        Assert.False(await place.ExistsAsync() || await other.ExistsAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Printed_sql_prepares_a_database_for_a_role_that_may_create_nothing()
    {
        var place = await NewPlaceAsync();
        var role = $"app_{place.Schema}";
        await place.SqlAsync($"create role {role} login");
        Assert.Contains("may not create schemas", await ToolAsync(1, "doctor", "--book", place.AddressOf(role)), StringComparison.Ordinal);

        await place.SqlAsync(await ToolAsync(0, "schema", "--schema", place.Schema, "--role", role));

        Assert.Contains("ok     leases, records and ledgers", await ToolAsync(0, "doctor", "--book", place.AddressOf(role)),
            StringComparison.Ordinal);
        Assert.Contains("no book here", await ToolAsync(2, "promote", "--book", place.Address, "--to", (await NewPlaceAsync()).Address),
            StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Book_that_may_have_lost_commits_can_be_read_and_continues_once_an_operator_has_decided()
    {
        var place = await NewPlaceAsync();
        await using (var book = await place.Book().OpenAsync())
            await Load.SendAsync(book, 20);
        Assert.Contains("Nothing was changed", await FailoverAsync(0, "accept-loss"), StringComparison.Ordinal);

        await place.SqlAsync($"update {place.Schema}_store.server set system = 1"); // as after a restore from a dump
        Assert.Contains("daybook failover no-loss", await ToolAsync(1, "doctor", "--book", place.Address), StringComparison.Ordinal);
        await ToolAsync(0, "verify", "--book", place.Address);
        Assert.Contains("continues on this server", await FailoverAsync(0, "no-loss"), StringComparison.Ordinal);
        await ToolAsync(0, "doctor", "--book", place.Address);

        await place.SqlAsync($"update {place.Schema}_store.server set lost = true"); // as a process records that misses its commit
        Assert.Contains("has lost acknowledged commits", await FailoverAsync(2, "no-loss"), StringComparison.Ordinal);
        Assert.Contains("new id", await FailoverAsync(0, "accept-loss"), StringComparison.Ordinal);
        await using var continued = await place.Book().OpenAsync();
        await Load.ExpectOnceAsync(continued);

        Task<string> FailoverAsync(int code, string verb) => ToolAsync(code, "failover", verb, "--book", place.Address);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Keys_are_copied_to_the_schema_in_which_the_book_looks_for_them()
    {
        var place = await NewPlaceAsync();
        await new SqliteSubjectKeyStore(Folder["keys.db"]).AddAsync([new SubjectKey("customer/17", new byte[] { 1, 2, 3 })]);

        await ToolAsync(0, "keys", "copy", "--from", Folder["keys.db"], "--to", place.Address);

        var copied = await new PostgresSubjectKeyStore(place.Server.ConnectionString, $"{place.Schema}_keys").FindAsync(["customer/17"]);
        Assert.Equal(new byte[] { 1, 2, 3 }, Assert.Single(copied).Key.ToArray());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Doctor_names_a_server_without_fsync_and_one_that_is_down()
    {
        await using var server = await PostgresServer.StartAsync();
        var address = new Place(server, "daybook").Address;
        Assert.Contains("fsync=off", await ToolAsync(1, "doctor", "--book", address), StringComparison.Ordinal);
        await ToolAsync(0, "doctor", "--book", $"{server.ConnectionString};Requires Fsync=false");

        await server.KillAsync();

        Assert.Contains("could not be reached", await ToolAsync(1, "doctor", "--book", address), StringComparison.Ordinal);
        Assert.Contains("(Unavailable)", await ToolAsync(2, "status", "--book", address), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Bench_measures_next_to_a_running_book()
    {
        var place = await NewPlaceAsync();
        await using var book = await place.Book().OpenAsync();

        var measures = JsonElement.Parse(await ToolAsync(0, "bench", "--book", place.Address, "--json"));

        Assert.All(measures.EnumerateArray(), measure => Assert.True(measure.GetProperty("value").GetDouble() > 0));
        Assert.True(await Load.TrySendAsync(book, 20));
    }
}
