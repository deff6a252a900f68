using System.Globalization;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Subjects;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Subjects;

namespace Daybook.Postgres.Tests.Store;

/// <summary>A gateway keeps an idle connection only if packets pass.</summary>
public sealed class KeepaliveTests
{
    private const string KeepaliveTimer = "02";

    [Theory]
    [InlineData("Host=db", 30)]
    [InlineData("Host=one:5432,two:5432", 30)]
    [InlineData("Host=db;Tcp Keepalive=false", 0)]
    [InlineData("Host=db;Keepalive=10", 0)]
    [InlineData("Host=db;TcpKeepAliveTime=7", 7)]
    [InlineData("Host=/var/run/postgresql", 0)]
    [InlineData("Host=db, @pg", 0)]
    public void Default_applies_only_to_TCP_and_unless_the_application_has_chosen(string text, int seconds) =>
        Assert.Equal(seconds, ConnectionStrings.Parse(text, "options").TcpKeepAliveTime);

    [SkippableFact(typeof(MissingToolException)), Integration, Soak]
    public async Task Every_idle_connection_of_a_book_and_its_keys_has_a_keepalive_timer()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "Only Linux lists the timers of sockets.");
        await using var server = await PostgresServer.StartAsync();
        await using var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(server.ConnectionString)).OpenAsync();
        await new PostgresSubjectKeyStore(server.ConnectionString).AddAsync([new SubjectKey("ann", new byte[32])]);

        await Wait.UntilAsync(
            () => TimersTo(server.Port) is { Count: >= 3 } timers && timers.TrueForAll(timer => timer == KeepaliveTimer),
            "all connections have the timer");
    }

    /// <summary>The kind of timer that runs on each established connection to a port.</summary>
    private static List<string> TimersTo(int port) =>
    [
        .. from table in (string[])["/proc/net/tcp", "/proc/net/tcp6"]
           where File.Exists(table)
           from line in File.ReadLines(table)
           let row = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           where row[2].EndsWith(string.Create(CultureInfo.InvariantCulture, $":{port:X4}"), StringComparison.Ordinal) && row[3] == "01"
           select row[5][..2],
    ];
}
