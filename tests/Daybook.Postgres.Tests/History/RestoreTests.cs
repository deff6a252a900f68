using Daybook.Postgres.Store;
using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Store;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Subjects;

namespace Daybook.Postgres.Tests.History;

/// <summary>An older dump takes the place of the book within its cluster.</summary>
[Integration]
public sealed class RestoreTests
{
    [SkippableFact(typeof(MissingToolException))]
    public Task Restore_under_a_running_owner_stops_the_book_until_the_loss_is_accepted() =>
        Any_kind_of_restore_stops_the_owner("in place", hidesWal: false);

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData("in place", true), InlineData("renamed", false), InlineData("renamed", true), InlineData("rows", false)]
    public async Task Any_kind_of_restore_stops_the_owner(string how, bool hidesWal)
    {
        await using var scene = await Scene.StartAsync(hidesWal);
        var owner = await scene.StartAsync(scene.Primary);
        await owner.ServesAsync("first", 1);
        using var dump = await DumpAsync(scene);
        await owner.ServesAsync("lost", 2);

        await RestoreAsync(scene, dump, how);

        await owner.StopsAsync("has lost", "accept-loss");
        await owner.DisposeAsync();
        var restarted = await scene.StartAsync(scene.Primary);
        await restarted.StopsAsync("has lost", "accept-loss");
        Assert.True(await PostgresFailover.AcceptLossAsync(Scene.OptionsOf(scene.Primary)));
        if (how != "rows") // these left the read models ahead of the book
            await restarted.ServesAsync("again", 2);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Dump_of_a_running_book_does_not_open_without_its_owner()
    {
        await using var scene = await Scene.StartAsync();
        var owner = await scene.StartAsync(scene.Primary);
        await owner.ServesAsync("first", 1);
        using var dump = await DumpAsync(scene);
        await owner.SayAsync("lost");
        await owner.DisposeAsync();

        await RestoreAsync(scene, dump, "renamed");

        await (await scene.StartAsync(scene.Primary)).StopsAsync("restored from a dump", "accept-loss");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Dump_of_a_closed_book_opens_once_it_is_adopted()
    {
        await using var scene = await Scene.StartAsync();
        await using (var owner = await scene.StartAsync(scene.Primary))
            await owner.ServesAsync("first", 1);
        using var dump = await DumpAsync(scene);

        await RestoreAsync(scene, dump, "renamed");

        await PostgresCopy.AdoptAsync(Scene.OptionsOf(scene.Primary));
        await (await scene.StartAsync(scene.Primary)).ServesAsync("second", 2);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Reaction_that_is_ahead_of_the_restored_store_continues_from_the_books_progress()
    {
        await using var scene = await Scene.StartAsync();
        await using (var owner = await scene.StartAsync(scene.Primary))
            await owner.ServesAsync("first", 1);
        await Scene.QueryAsync(
            scene.Primary, "update daybook.checkpoints set next_offset = next_offset + 5 where projection = 'reaction:echo'");

        await PostgresFailover.StartNewHistoryAsync(Scene.OptionsOf(scene.Primary), CancellationToken.None);

        var restarted = await scene.StartAsync(scene.Primary);
        await restarted.ServesAsync("second", 2);
        Assert.Equal(["second"], restarted.Echoed);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Keys_are_not_written_while_the_book_is_stopped()
    {
        await using var scene = await Scene.StartAsync();
        var options = Scene.OptionsOf(scene.Primary);
        await scene.Parts.CoordinatorAsync(options);
        var keys = new PostgresSubjectKeyStore($"{options.ConnectionString};Pooling=false") { Store = options.StoreSchema };
        await keys.AddAsync([new SubjectKey("ann", new byte[32])]);

        await Scene.QueryAsync(scene.Primary, "update daybook_store.server set lost = true");

        await OpenedParts.FailsAsync(ErrorCode.Unavailable, "has not continued", () => keys.EraseAsync("ann", default).AsTask());
        Assert.Null(Assert.Single(await keys.FindAsync(["ann"])).ForgottenAt);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Half_restored_store_is_neither_used_nor_marked_as_lost()
    {
        await using var scene = await Scene.StartAsync();
        var coordinator = await scene.Parts.CoordinatorAsync(Scene.OptionsOf(scene.Primary));
        await coordinator.CreateAsync("a", new byte[] { 1 });
        using var dump = await DumpAsync(scene);
        await Scene.QueryAsync(scene.Primary, "drop schema daybook_store cascade");

        await scene.Primary.RunClientAsync("pg_restore", "-d", "shop", "--section=pre-data", "--section=data", dump["shop"]);
        await OpenedParts.FailsAsync(
            ErrorCode.Unavailable, "being restored", () => coordinator.CreateAsync("b", new byte[] { 1 }).AsTask());
        await scene.Primary.RunClientAsync("pg_restore", "-d", "shop", "--section=post-data", dump["shop"]);

        Assert.Equal("b", (await coordinator.CreateAsync("b", new byte[] { 1 })).Key);
    }

    private static async Task<TemporaryFolder> DumpAsync(Scene scene)
    {
        var folder = new TemporaryFolder();
        await scene.Primary.RunClientAsync("pg_dump", "-Fc", "-f", folder["shop"], "shop");
        await Scene.QueryAsync(scene.Primary, "create schema saved; " + EachTable("create table saved.{0} as table daybook_store.{0};"));
        return folder;
    }

    private static Task RestoreAsync(Scene scene, TemporaryFolder dump, string how) => how switch
    {
        "in place" => Wait.UntilAsync(() => TryRestoreInPlaceAsync(scene, dump), "the dump was restored"),
        "renamed" => RenameAsync(scene, dump),
        _ => Scene.QueryAsync(scene.Primary, EachTable("delete from daybook_store.{0}; insert into daybook_store.{0} table saved.{0};")),
    };

    /// <summary>The restore locks every table, so it can lose a deadlock with the running owner. It then changes nothing.</summary>
    private static async Task<bool> TryRestoreInPlaceAsync(Scene scene, TemporaryFolder dump)
    {
        try
        {
            await scene.Primary.RunClientAsync("pg_restore", "-d", "shop", "--clean", "--single-transaction", dump["shop"]);
            return true;
        }
        catch (InvalidOperationException e) when (e.Message.Contains("deadlock detected", StringComparison.Ordinal))
        {
            return false;
        }
    }

    private static async Task RenameAsync(Scene scene, TemporaryFolder dump)
    {
        await scene.Primary.QueryAsync("create database restored owner shop");
        await scene.Primary.RunClientAsync("pg_restore", "-d", "restored", dump["shop"]);
        await scene.Primary.QueryAsync("drop database shop with (force)");
        await scene.Primary.QueryAsync("alter database restored rename to shop");
    }

    private static string EachTable(string statement) =>
        string.Concat("sessions records ledgers entries ledger_ids".Split().Select(table => statement.Replace("{0}", table)));
}
