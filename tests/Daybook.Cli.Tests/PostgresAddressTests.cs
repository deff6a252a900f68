using Daybook.Cli.Books;
using Daybook.Servers;
using Npgsql;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

/// <summary>Reading the address of a book in PostgreSQL. None of these tests gets as far as connecting.</summary>
public sealed class PostgresAddressTests
{
    [Theory]
    [InlineData("postgres://db", "Host=db", null)]
    [InlineData("postgresql://ada@db:6432/shop?schema=larger", "Host=db;Port=6432;Username=ada;Database=shop", "larger")]
    [InlineData("postgres://ada:p%2Fa;s@s@db/shop", "Host=db;Username=ada;Password='p/a;s@s';Database=shop", null)]
    [InlineData("postgres://one:5432,two:5433/shop", "Host=one:5432,two:5433;Database=shop", null)]
    [InlineData("postgres://db?sslmode=verify-full&user=ada&connect_timeout=3&application_name=job",
        "Host=db;SSL Mode=VerifyFull;Username=ada;Timeout=3;Application Name=job", null)]
    [InlineData("Host=db;Database=shop", "Host=db;Database=shop", null)]
    [InlineData("Database=shop; server = db;Schema=larger", "Host=db;Database=shop", "larger")]
    public void Url_and_connection_string_name_a_database_and_a_schema(string text, string connection, string? schema)
    {
        var address = Assert.IsType<BookAddress.InPostgres>(AddressSchemes.Parse(text)).Database;

        Assert.Equal(KeysOf(connection), KeysOf(address.ConnectionString));
        Assert.Equal((schema, schema ?? "daybook"), (address.Schema, address.Options.Schema));
    }

    [Theory]
    [InlineData("postgres://db?requires_fsync=false&synchronous_failover=true&migrates_schema=false&lease_time=2&store_timeout=0.5")]
    [InlineData("Host=db;Requires Fsync=False;SynchronousFailover=true;migrates_schema=false;LeaseTime=2;Store Timeout=0.5")]
    public void Address_sets_the_options_of_the_store(string text)
    {
        var options = Assert.IsType<BookAddress.InPostgres>(AddressSchemes.Parse(text)).Database.Options;

        Assert.Equal((false, true, false), (options.RequiresFsync, options.SynchronousFailover, options.MigratesSchema));
        Assert.Equal((2, 0.5), (options.LeaseTime.TotalSeconds, options.Timeout.TotalSeconds));
        Assert.Equal(KeysOf("Host=db"), KeysOf(options.ConnectionString!));
    }

    [Fact]
    public void Folder_with_an_equals_sign_stays_a_folder()
    {
        using var folder = new TemporaryFolder();
        Assert.IsType<BookAddress.InFolder>(AddressSchemes.Parse("books/year=2026"));
        Assert.IsType<BookAddress.InFolder>(AddressSchemes.Parse(Directory.CreateDirectory(folder["a;host=b"]).FullName));
    }

    [Theory]
    [InlineData("status --book postgres://ada:se/cret@db/shop", "percent-encode")]
    [InlineData("status --book postgres://db/shop?password=se@cret", "percent-encode")]
    [InlineData("status --book postgres://ada:secret@/shop", "names no host")]
    [InlineData("status --book postgres://ada:secret@db/shop?sslmode", "has no value")]
    [InlineData("status --book postgres://ada:secret@db:99999999999/shop", "invalid value")]
    [InlineData("status --book postgres://ada:secret@db/shop?requires_fsync=off", "invalid value")]
    [InlineData("status --book postgres://ada:secret@db/shop?lease_time=NaN", "invalid value")]
    [InlineData("status --book postgres://ada:secret@db/shop?lease_time=0", "LeaseTime must be between")]
    [InlineData("status --book Host=db;Password=se;cret=1", "unknown key")]
    [InlineData("status --book postgre://ada:secret@db/shop", "'postgre://ada:***@db/shop' is not a valid book")]
    [InlineData("status --book data postgres://ada:secret@db/shop", "postgres://ada:***@db/shop")]
    [InlineData("status --bok=Host=db;Password=secret", "Password=***")]
    [InlineData("repair --book postgres://ada:secret@db/shop", "is not a folder")]
    [InlineData("repair --book Host=db;Password=secret", "restore the whole database, or a backup")]
    [InlineData("verify --from postgres://ada:secret@db/shop", "is not a valid storage location")]
    [InlineData("promote --book postgres://ada:secret@db/shop --to data", "The target must be PostgreSQL or BookKeeper")]
    [InlineData("restore --from backups --book Database=shop;Username=ada", "names no host")]
    [InlineData("keys copy --from postgre://ada:secret@db/shop --to keys.db", "address is not valid")]
    [InlineData("import marten --from Host=db;Password=se;cret=1 --map map.json --book data", "unknown key")]
    [InlineData("import marten --from postgres://ada:secret@db --map map.json --book zookeeper://zk", "Import into a folder or")]
    [InlineData("failover accept-loss --book data", "Only a book in PostgreSQL")]
    public async Task Mistake_is_explained_without_the_password(string line, string expected)
    {
        var (code, output) = await ToolAsync(line.Split(' '));

        Assert.Equal(2, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.DoesNotContain("cret", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("doctor", "--postgres")]
    [InlineData("status", "--token")]
    [InlineData("projections", "--token")]
    public async Task Help_does_not_show_the_secrets_in_variables(string command, string option)
    {
        using var output = new StringWriter();

        await DaybookTool.RunAsync([command, "--help"], _ => "Host=db;Password=secret", output, output);

        Assert.Contains(option, output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("secret", output.ToString(), StringComparison.Ordinal);
    }

    private static string[] KeysOf(string connection) =>
        [.. new NpgsqlConnectionStringBuilder(connection).Select(each => $"{each.Key}={each.Value}").Order(StringComparer.Ordinal)];
}
