using System.Diagnostics;
using System.Text.Json.Nodes;
using Daybook.BookKeeper;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Servers;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using static Daybook.Cli.Tests.Importing.Hall;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>A book that was exported and imported has the same events, and its application continues.</summary>
public sealed partial class RoundTripTests(RoundTripTests.ExportedHall hall) : IClassFixture<RoundTripTests.ExportedHall>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Folder_keeps_streams_metadata_and_pending_timers()
    {
        await ImportAsync(hall.File, _folder["book"]);
        await ExpectSameAsync(_folder["book"], new DaybookBuilder().UseEmbedded(_folder["book"]));
    }

    [Fact]
    public async Task Export_with_copies_also_keeps_the_claims_of_unique_values()
    {
        Assert.Contains("daybook.value-taken.v1", File.ReadAllText(hall.WithCopies), StringComparison.Ordinal);
        await ImportAsync(hall.WithCopies, _folder["book"]);
        await ExpectSameAsync(_folder["book"], new DaybookBuilder().UseEmbedded(_folder["book"]), withCopies: true);
    }

    [SkippableFact(typeof(MissingToolException)), Integration, Soak]
    public async Task PostgreSQL_keeps_streams_metadata_and_pending_timers()
    {
        await using var server = await PostgresServer.StartAsync(new() { Fsync = true });
        await ImportAsync(hall.File, server.ConnectionString);
        await ExpectSameAsync(server.ConnectionString, new DaybookBuilder().UsePostgres(server.ConnectionString));
    }

    [SkippableFact(typeof(MissingToolException)), Integration, Soak]
    public async Task Cluster_keeps_streams_metadata_and_pending_timers()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await ImportAsync(hall.File, cluster.Place);
        await ExpectSameAsync(cluster.Place, new DaybookBuilder().UseBookKeeper(cluster.ConnectString));
    }

    [Fact]
    public async Task Import_adds_only_what_the_book_lacks()
    {
        var lines = File.ReadAllLines(hall.File);
        File.WriteAllLines(_folder["begun"], lines.Where(line => line.Contains("\"stream\":\"file/", StringComparison.Ordinal)).Take(10));
        await ImportAsync(_folder["begun"], _folder["book"], "--partitions", "3");

        Assert.DoesNotContain("already had 0.", await ImportAsync(hall.File, _folder["book"]), StringComparison.Ordinal);
        Assert.Contains($"Imported 0; the book already had {lines.Length}.", await ImportAsync(hall.File, _folder["book"]),
            StringComparison.Ordinal);

        await ExpectSameAsync(_folder["book"], new DaybookBuilder().UseEmbedded(_folder["book"]));
    }

    private static async Task<string> ImportAsync(string file, string book, params string[] more)
    {
        var (code, output) = await ToolAsync(["import", "jsonl", "--from", file, "--book", book, .. more]);
        Assert.True(code == 0, output);
        return output;
    }

    /// <summary>The lines without what depends on positions.</summary>
    private static string[] Essence(string file) => [.. File.ReadLines(file)
        .Select(line => string.Join(' ', JsonNode.Parse(line)!.AsObject()
            .Where(member => member.Key is not ("offset" or "order" or "transaction" or "bookPartitions" or "bookRecords"))
            .Select(member => $"{member.Key}={member.Value?.ToJsonString()}")))
        .Order(StringComparer.Ordinal)];

    private async Task ExpectSameAsync(string place, DaybookBuilder builder, bool withCopies = false)
    {
        await ToolAsync("export", "--book", place, "--to", _folder["again"], $"--copies={withCopies}");
        Assert.Equal(Essence(withCopies ? hall.WithCopies : hall.File), Essence(_folder["again"]));

        await using var book = await Register(builder).UseSubjectKeys(hall.Keys).OpenAsync(time: new Tomorrow());
        await Wait.UntilAsync(async () => (await SeatAsync("pending")).Notes.EndsWith("expired", StringComparison.Ordinal),
            "the pending timer fired");
        Assert.Equal(new Seat("t-pending", "Ann", "←←←expired"), await SeatAsync("pending"));
        Assert.Equal(new Seat("t-fired", null, "expired→"), await SeatAsync("fired"));
        Assert.Equal(new Seat("t-bought", "Ann", "bought→"), await SeatAsync("bought"));
        if (!withCopies)
            Assert.Empty((await book.Admin.BackfillUniqueValuesAsync()).Conflicts);
        var twice = await book.SendAsync(new Hold("other", "t-bought", "Bob", 1), new CommandId(Guid.NewGuid()));
        Assert.Equal("ticket-taken", Assert.IsType<Outcome.Rejected>(twice).Reason);

        async Task<Seat> SeatAsync(string key) => (await book.ReadAsync<Seat>(key)).State!;
    }

    private sealed class Tomorrow : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(1);
    }

    /// <summary>The export of a book whose timers have fired, were cancelled or are pending.</summary>
    public sealed class ExportedHall : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        internal string File => _folder["events.jsonl"];

        internal string WithCopies => _folder["copies.jsonl"];

        internal Embedded.Subjects.SqliteSubjectKeyStore Keys => new(_folder["book/subject-keys.db"]);

        public async Task InitializeAsync()
        {
            await using (var book = await Register(new DaybookBuilder().UseEmbedded(_folder["book"])).OpenAsync())
                await FillAsync(book);
            await ToolAsync("export", "--book", _folder["book"], "--to", File);
            await ToolAsync("export", "--book", _folder["book"], "--to", WithCopies, "--copies");
        }

        public Task DisposeAsync()
        {
            _folder.Dispose();
            return Task.CompletedTask;
        }

        private static async Task FillAsync(Book book)
        {
            var options = new CommandOptions { CausationId = "click", CorrelationId = "talk", Tenant = "north" }.With("user", "Zoë");
            foreach (var (seat, minutes) in new[] { ("fired", 0), ("bought", 30), ("pending", 60), ("spare", 90) })
                await SendAsync(new Hold(seat, $"t-{seat}", "Ann", minutes));
            await Wait.UntilAsync(() => book.Streams.ReadAllAsync(filter: new() { IncludesEngineEvents = true }).AnyAsync(e =>
                e.Recorded is { Type: "daybook.timers-ended.v1", Version.Value: > 1 }).AsTask(), "the first timer ended");
            await SendAsync(new Buy("bought"));
            using (new Activity("request").Start())
            {
                foreach (var other in new[] { "fired", "bought", "spare" })
                    await SendAsync(new Swap("pending", other));
            }
            await book.PersonalData.ForgetAsync(StreamId.For("seat", "fired"));
            EventData[] raw = [new("raw", new byte[] { 1, 2 }) { ContentType = "application/x-protobuf" }, new("raw", "null"u8.ToArray())];
            await Task.WhenAll(Enumerable.Range(0, 20).Select(i =>
                book.Streams.AppendAsync(new StreamId($"file/{i % 7}"), ExpectedVersion.Any, raw, new CommandId(Guid.NewGuid())).AsTask()));

            async Task SendAsync<TCommand>(TCommand command)
                where TCommand : notnull =>
                Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid()), options));
        }
    }
}
