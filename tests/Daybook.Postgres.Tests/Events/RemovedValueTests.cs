using System.Text;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Events;

/// <summary>Redacted values, deleted tenants and deleted aggregates leave the events table.</summary>
[Collection(BuildsCollection.Name), Integration]
public sealed class RemovedValueTests(SharedPostgres postgres)
{
    private const string Secret = "4111111111111111";

    public static TheoryData<string, bool> Removals => new()
    {
        { TableBook.Postgres, false }, { TableBook.Postgres, true }, { TableBook.Sqlite, false }, { TableBook.Sqlite, true },
    };

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Removals))]
    public async Task Value_is_gone_from_every_build_when_the_call_returns_and_a_rebuild_does_not_bring_it_back(string sink, bool deletes)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await FillAsync(book);
        await DeletedEventTests.RebuildAsync(book);
        await book.MirroredAsync();
        Assert.True(await book.HoldsAsync(Secret));

        await RemoveAsync(book, deletes);
        await AssertRemovedAsync(book, deletes);
        await DeletedEventTests.RebuildAsync(book);
        await book.MirroredAsync();
        await AssertRemovedAsync(book, deletes);
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(TableBook.Postgres), InlineData(TableBook.Sqlite)]
    public async Task Rows_of_deleted_aggregates_go_and_the_other_sides_of_their_transactions_stay(string sink)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await FillAsync(book);
        await book.MirroredAsync();
        Assert.True(await book.HoldsAsync(Secret));

        await book.Book.Admin.DeleteAggregatesAsync(
            [new("account/@tenant:north_1/a"), new("account/@tenant:north_1/b0")], TableBook.Limit);

        Assert.False(await book.HoldsAsync(Secret));
        Assert.Equal("kept|19", await book.QueryAsync(
            $"select body ->> 'note', count(*) from {book.Table} where body ->> 'note' <> '' group by 1"));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Removals)), Soak]
    public async Task Removal_waits_for_a_table_that_has_read_the_value_but_cannot_write_it_yet(string sink, bool deletes)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await book.SendAsync(new Pay("x", "y", 1));
        await book.MirroredAsync();
        Task removing;
        await using (var blocker = await book.ConnectAsync())
        {
            await using var block = blocker.CreateCommand();
            block.CommandText = book.Database is null ? "begin immediate" : $"begin; lock table {book.Table} in share mode";
            await block.ExecuteNonQueryAsync();
            await FillAsync(book);
            removing = RemoveAsync(book, deletes);
            await Wait.UntilAsync(async () => removing.IsCompleted || await IsRewrittenAsync(book), "a ledger is rewritten");
            Assert.False(removing.IsCompleted, removing.Exception?.ToString());
            block.CommandText = "rollback";
            await block.ExecuteNonQueryAsync();
        }
        await removing;
        await AssertRemovedAsync(book, deletes);
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Removals)), Soak]
    public async Task Table_follows_a_removal_by_a_process_without_it(string sink, bool deletes)
    {
        await using var book = await TableBook.InAsync(sink, postgres);
        await book.OpenAsync();
        await FillAsync(book);
        await book.MirroredAsync();
        await book.OpenAsync(hasTable: false);
        await RemoveAsync(book, deletes);
        var isSwept = deletes && book.Database is not null; // a deletion reaches all tables in PostgreSQL that know their rows' tenants
        Assert.Equal(!isSwept, await book.HoldsAsync(Secret));

        await book.OpenAsync();
        await Wait.UntilAsync(async () => !await book.HoldsAsync(Secret), "the value is gone");
        await book.MirroredAsync();
        await AssertRemovedAsync(book, deletes);
    }

    [Fact, Soak]
    public async Task Large_sqlite_file_is_rewritten_too()
    {
        await using var book = new TableBook(null);
        await book.OpenAsync();
        var note = new string('x', 200_000);
        for (var i = 0; i < 100; i++)
            await book.SendAsync(i % 10 == 0 ? new Pay("a", "b", 1, Secret + note) : new Pay("a", "b", 1, note), null, $"t{i % 10}");
        await book.MirroredAsync();

        await book.Book.Admin.DeleteTenantAsync("t0", cancellationToken: TableBook.Limit);
        Assert.True(new FileInfo(Path.Combine(book.Folder, "read-models.db")).Length > 32 << 20);
        Assert.InRange(int.Parse(await book.QueryAsync("pragma freelist_count"), null), 0, 10); // the rows had a thousand pages
        Assert.False(await book.HoldsAsync(Secret));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task New_release_fills_the_table_while_the_old_one_owns_the_book_and_follows_its_redaction_after_the_takeover()
    {
        var database = await postgres.DatabaseAsync();
        var stream = new StreamId("note/1");
        var old = await OnPostgres().OpenAsync();
        EventData[] note = [new("note", Encoding.UTF8.GetBytes($$"""{"card":"{{Secret}}"}"""))];
        await old.Streams.AppendAsync(stream, ExpectedVersion.Any, note, CommandId.From("note", "1"));
        await using var next = OnPostgres().AddEventsTable().Start();
        await using (old)
        {
            const string Views = "select count(*) from pg_views where viewname = 'projection_events'";
            await Wait.UntilAsync(
                async () => await Sql.QueryAsync(database, Views) == "1" && await CardAsync() == Secret, "the table is filled");
            await old.Admin.RedactAsync(new RedactionRequest(stream, [1], [new("card")], "PCI"), TableBook.Limit);
        }
        await Wait.UntilAsync(async () => await CardAsync() == "[redacted]", "the new owner has followed");

        DaybookBuilder OnPostgres() => new DaybookBuilder().UsePostgres(database, o => o with { RequiresFsync = false });

        Task<string> CardAsync() => Sql.QueryAsync(database, "select body ->> 'card' from daybook.projection_events");
    }

    /// <summary>Two tenants, and a command outside any scope that only names one of them.</summary>
    private static async Task FillAsync(TableBook book)
    {
        for (var i = 0; i < 6; i++)
        {
            await book.SendAsync(new Pay("a", $"b{i}", 1, i == 0 ? Secret : "kept"), tenant: "north_1");
            await book.SendAsync(new Pay("a", $"b{i}", 1, "kept"), tenant: "north-1");
        }
        await book.SendAsync(new Pay("a", "b", 1, "kept"), new() { Tenant = "north_1" });
    }

    private static async Task RemoveAsync(TableBook book, bool deletes)
    {
        if (deletes)
            await book.Book.Admin.DeleteTenantAsync("north_1", cancellationToken: TableBook.Limit);
        foreach (var key in deletes ? [] : new[] { "a", "b0" })
            await book.Book.Admin.RedactAsync(new(new($"account/@tenant:north_1/{key}"), [1], [new("note")], "PCI"), TableBook.Limit);
    }

    private static async Task<bool> IsRewrittenAsync(TableBook book)
    {
        try
        {
            foreach (var status in book.Book.Partitions)
            {
                var manifest = await book.Book.OwnerOf(status.Partition).Journal.Reader.WholeAsync(default);
                if (manifest.Ledgers.Any(link => link.Rewritten is not null))
                    return true;
            }
        }
        catch (DaybookException e) when (e.IsTransient) // the removal restarts the owner
        {
        }
        return false;
    }

    private static async Task AssertRemovedAsync(TableBook book, bool deletes)
    {
        Assert.False(await book.HoldsAsync(Secret));
        Assert.Equal(!deletes, await book.HoldsAsync("@tenant:north_1/"));
        await book.CaughtUpAsync();
        Assert.Equal(deletes ? "kept|14" : "[redacted]|2 kept|24", await book.QueryAsync($"""
            select body ->> 'note', count(*) from {book.Table} where body ->> 'note' <> '' group by 1 order by 2
            """));
    }
}
