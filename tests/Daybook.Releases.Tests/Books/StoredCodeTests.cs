using Daybook.Releases.Accounts;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Releases.Tests.Books;

/// <summary>The tables that list the code of projections, as 0.7.0 has them. Later releases must read these; never edit them.</summary>
[Integration, Collection(nameof(SharedPostgres))]
public sealed class StoredCodeTests(SharedPostgres postgres)
{
    private const string InSqlite =
        "CREATE TABLE daybook_codes (projection TEXT NOT NULL, declared INTEGER NOT NULL, code INTEGER NOT NULL, " +
        "version INTEGER NOT NULL) STRICT";

    private const string InPostgres = """
        projection text collate "C" not null, declared integer not null, code bigint not null, version integer not null,
        added_at timestamptz not null default clock_timestamp(), primary key (projection, declared, code, version)
        """;

    private const string Codes = $"{PostgresDump.Schema}.codes";

    [Fact]
    public async Task SQLite_gets_the_pinned_table_and_its_rows_choose_the_version()
    {
        using var fixture = new Fixture("0.6.0", "accounts");

        await AssertRowsAsync(fixture.Sample, "daybook_codes");

        Assert.Equal(InSqlite, await fixture.Sample.SqlAsync("select sql from sqlite_schema where name = 'daybook_codes'"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task PostgreSQL_gets_the_pinned_table_and_its_rows_choose_the_version()
    {
        using var fixture = await postgres.LoadAsync("0.6.0", "accounts-postgres");
        await fixture.Sample.SqlAsync($"create table public.pinned ({InPostgres})");

        await AssertRowsAsync(fixture.Sample, Codes);

        Assert.Equal(await LayoutAsync("public.pinned"), await LayoutAsync(Codes));

        Task<object?> LayoutAsync(string table) => fixture.Sample.SqlAsync(
            $"""
            select string_agg(concat_ws(' ', attname, atttypid::regtype, attcollation, attnotnull, atthasdef), ', ' order by attnum)
                || (select pg_get_constraintdef(oid) from pg_constraint where conrelid = '{table}'::regclass and contype = 'p')
            from pg_attribute where attrelid = '{table}'::regclass and attnum > 0
            """);
    }

    /// <summary>The build of 0.6.0 adopts the code. A row that gives the code another version is then followed.</summary>
    private static async Task AssertRowsAsync(Sample sample, string table)
    {
        await using (var adopting = await sample.OpenAsync())
            Assert.Equal(1, VersionIn(adopting));
        var row = $"projection = '{Balances.Name}'";
        Assert.Equal("1 1", await sample.SqlAsync($"select declared || ' ' || version from {table} where {row}"));

        await sample.SqlAsync($"update {table} set version = 734985001 where {row}");
        await sample.SqlAsync($"insert into {table} (projection, declared, code, version) values ('{Balances.Name}', 1, 4294967294, 1)");

        await using var book = await sample.OpenAsync();
        Assert.Equal(734985001, VersionIn(book));

        static int VersionIn(Book book) => book.Projections.Registered.Single(id => id.Name == Balances.Name).Version;
    }
}
