using System.Text.Json;
using Daybook.Cli.Books;
using Daybook.Cli.Importing;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Daybook.Testing;
using JasperFx.Events;
using Marten;
using Npgsql;
using Weasel.Core;

namespace Daybook.Cli.Tests.Importing;

public sealed class SharedPostgres()
    : SharedServer<PostgresServer>(() => PostgresServer.StartAsync(new() { Fsync = true })), IAsyncLifetime;

/// <summary>Event stores that the real Marten has made, copied by the tool.</summary>
[Integration]
public sealed partial class MartenImportTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IDisposable
{
    private static readonly DateTimeOffset s_day = new(2026, 12, 21, 10, 11, 12, TimeSpan.FromHours(1));
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Guid_streams_of_rich_appends_fold_to_the_same_states_and_keep_their_metadata()
    {
        await using var marten = await StoreAsync("rich", options =>
        {
            options.Events.AppendMode = EventAppendMode.Rich;
            options.Events.MetadataConfig.EnableAll();
            options.Events.MetadataConfig.UserNameEnabled = true;
        });
        var wallets = Enumerable.Range(0, 5).Select(_ => Guid.NewGuid()).ToList();
        foreach (var (i, wallet) in wallets.Index())
        {
            await using var session = marten.LightweightSession();
            (session.CorrelationId, session.CausationId, session.LastModifiedBy) = ($"talk {i}", $"click {i}", "amy");
            session.SetHeader("shop", "Rome");
            session.SetHeader("rank", i);
            session.Events.StartStream<MartenWallet>(wallet, new WalletOpened($"ö{i}", s_day),
                new WalletChanged(0.10m * i, Reason.Gift, "a \"b\" \\ ü €"));
            await session.SaveChangesAsync();
            session.Events.Append(wallet, new WalletChanged(3, Reason.Sale));
            await session.SaveChangesAsync();
            if (i == 4)
                session.Events.ArchiveStream(wallet);
            await session.SaveChangesAsync();
        }

        Assert.Equal(1, (await ImportAsync("rich")).Code); // writes the map
        await NameAsync("wallet_opened", "wallet_changed", "marten_wallet", "wallet/{id}");
        var (code, output, error) = await ImportAsync("rich", "--report", _folder["report"]);

        Assert.True(code == 0, output + error);
        Assert.Contains("15 events in 5 streams, of which 1 is archived. 15 events were copied", output, StringComparison.Ordinal);
        Assert.Equal(6, File.ReadAllLines(_folder["report"]).Length);
        await using var book = await OpenAsync();
        await using var query = marten.QuerySession();
        foreach (var wallet in wallets)
        {
            var state = (await book.ReadAsync<Wallet>(wallet)).State!;
            Assert.Equal(3 + (0.10m * wallets.IndexOf(wallet)), state.Balance);
            if (await query.Events.AggregateStreamAsync<MartenWallet>(wallet) is { } old)
                Assert.Equal((old.Owner, old.Balance, old.Notes), (state.Owner, state.Balance, state.Notes));
            else
                Assert.Equal(wallets[4], wallet); // Marten folds no archived stream
        }
        var recorded = await book.Streams.ReadAsync(StreamId.For("wallet", wallets[3].ToString())).FirstAsync();
        var original = (await query.Events.FetchStreamAsync(wallets[3]))[0];
        var (metadata, headers) = (recorded.Metadata, recorded.Metadata.Headers!);
        Assert.Equal(("talk 3", "click 3", null, original.Id),
            (metadata.CorrelationId, metadata.CausationId, metadata.Tenant, metadata.CommandId.Value));
        Assert.Equal(("Rome", "3", "amy"), (headers["shop"], headers["rank"], headers["marten-user"]));
        Assert.Equal(original.Timestamp, DateTimeOffset.Parse(headers["marten-time"]));
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pay(wallets[0], 1), new CommandId(Guid.NewGuid())));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Text_streams_of_tenants_from_quick_appends_are_kept_apart_and_new_events_follow_later()
    {
        await using var marten = await StoreAsync("quick", options =>
        {
            options.Events.AppendMode = EventAppendMode.Quick;
            options.Events.StreamIdentity = StreamIdentity.AsString;
            options.Events.TenancyStyle = JasperFx.MultiTenancy.TenancyStyle.Conjoined;
            options.Events.UseArchivedStreamPartitioning = true;
            options.UseSystemTextJsonForSerialization(EnumStorage.AsString, Casing.CamelCase);
        });
        foreach (var tenant in new[] { "north", "south" })
            await AppendAsync(marten, tenant, new WalletOpened(tenant, s_day), new WalletChanged(1, Reason.Gift));
        Assert.Equal(1, (await ImportAsync("quick")).Code);
        Assert.Contains("\"stream/{scope}{id}\"", await File.ReadAllTextAsync(_folder["map"]), StringComparison.Ordinal);

        await NameAsync("wallet_opened", "wallet_changed", "", "wallet/{id}");
        var mixed = await ImportAsync("quick");
        await NameAsync("wallet_opened", "wallet_changed", "", "wallet/{tenant}-{id}");
        Directory.Delete(_folder["book"], recursive: true);
        var first = await ImportAsync("quick");
        await AppendAsync(marten, "south", new WalletChanged(5, Reason.Sale));
        var second = await ImportAsync("quick");

        Assert.Equal(2, mixed.Code);
        Assert.Contains("name the streams of tenants 'category/{scope}{id}'", mixed.Error, StringComparison.Ordinal);
        Assert.True(first.Code == 0 && second.Code == 0, first.Error + second.Output + second.Error);
        Assert.Contains(" 1 event was copied", second.Output, StringComparison.Ordinal);
        await using var book = await OpenAsync();
        Assert.Equal((1m, 6m),
            ((await book.ReadAsync<Wallet>("north-purse")).State!.Balance, (await book.ReadAsync<Wallet>("south-purse")).State!.Balance));
        Assert.Equal("south", (await book.Streams.ReadAsync(new StreamId("wallet/south-purse")).FirstAsync()).Metadata.Tenant);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Import_that_lost_its_source_and_was_killed_goes_on_and_copies_each_event_once()
    {
        const int Streams = 300, Events = 100;
        await using var marten = await StoreAsync("large", options => options.Events.AppendMode = EventAppendMode.Quick);
        await using (var session = marten.LightweightSession())
        {
            for (var i = 0; i < Streams; i++)
                session.Events.StartStream(Guid.NewGuid(),
                    Enumerable.Range(0, Events).Select(n => (object)new WalletChanged(n, Reason.Gift)));
            await session.SaveChangesAsync();
        }
        Assert.Equal(1, (await ImportAsync("large")).Code);
        await using var proxy = FaultProxy.Start((await postgres.StartedAsync()).Port);
        proxy.DropAfter(ProxyDirection.ToClient, 1_000_000);

        var cut = await ImportAsync("large", port: proxy.Port);
        await using (var killed = ServerProcess.Start("dotnet",
            ["exec", Path.Combine(AppContext.BaseDirectory, "Daybook.Cli.dll"), .. await WordsAsync("large")]))
        {
            await killed.ReadLineAsync("10,000 events read");
            await killed.KillAsync();
        }
        var (code, output, error) = await ImportAsync("large");

        Assert.Equal(2, cut.Code);
        Assert.Contains("Run the same command again to resume", cut.Error, StringComparison.Ordinal);
        Assert.True(code == 0, output + error);
        Assert.DoesNotContain("30,000 events were copied", output, StringComparison.Ordinal);
        Assert.Contains("All 300 streams have the same events on both sides", output, StringComparison.Ordinal);
        await using var book = await TargetBook.OpenAsync(new BookAddress.InFolder(_folder["book"]), new(2, PlacementRule.Spread));
        var copied = await book.ReadAsync().ToListAsync();
        Assert.Equal(Streams * Events, copied.Count);
        await using var query = marten.QuerySession();
        var sequence = (await query.Events.QueryAllRawEvents().OrderBy(e => e.Sequence).Select(e => e.Id).ToListAsync()).Index()
            .ToDictionary(e => e.Item, e => e.Index);
        Assert.Equal(Enumerable.Range(0, copied.Count), copied.Select(e => sequence[e.Metadata.CommandId.Value]));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Book_in_the_same_database_gets_the_events_unless_it_is_in_use()
    {
        await using var marten = await StoreAsync("beside", _ => { });
        await using var session = marten.LightweightSession();
        var wallet = session.Events.StartStream<MartenWallet>(new WalletOpened("amy", s_day), new WalletChanged(1, Reason.Gift)).Id;
        await session.SaveChangesAsync();
        await NameAsync("wallet_opened", "wallet_changed", "marten_wallet", "wallet/{id}");
        var database = (await postgres.StartedAsync()).ConnectionString;
        string[] words = ["import", "marten", "--from", database, "--from-schema", "beside", "--map", _folder["map"], "--book", database];

        var first = await InProcessTool.ToolAsync([.. words, "--partitions", "2"]);
        session.Events.Append(wallet, new WalletChanged(5, Reason.Sale));
        await session.SaveChangesAsync();
        var second = await InProcessTool.ToolAsync(words);

        Assert.True(first.Code == 0 && second.Code == 0, first.Output + second.Output);
        Assert.Contains(" 1 event was copied", second.Output, StringComparison.Ordinal);
        await using var book = await new DaybookBuilder().UsePostgres(database).AddTestHandlers().Configure(o => o.Partitions = 2)
            .OpenAsync();
        Assert.Equal(6, (await book.ReadAsync<Wallet>(wallet)).State!.Balance);
        Assert.Contains("(AlreadyInUse)", (await InProcessTool.ToolAsync(words)).Output, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task What_cannot_be_imported_is_named()
    {
        await using var marten = await StoreAsync("odd", _ => { });
        var wallet = Guid.NewGuid();
        await using var session = marten.LightweightSession();
        session.Events.StartStream<MartenWallet>(wallet, new WalletOpened("amy", s_day), new WalletChanged(1, Reason.Gift));
        await session.SaveChangesAsync();

        await FailsAsync("nothing", "The schema 'nothing' of database 'postgres' holds no event store of Marten");
        await File.WriteAllTextAsync(_folder["map"], """{ "events": { "wallet_opened": "opened" }, "streams": {} }""");
        await FailsAsync("odd", "no name for: event type 'wallet_changed', streams of 'marten_wallet'.");
        await File.WriteAllTextAsync(_folder["map"], """{ "events": {}, "streams": {}, "tables": {} }""");
        await FailsAsync("odd", "The mapping file");
        await NameAsync("wallet_opened", "wallet_changed", "marten_wallet", "wallet");
        await FailsAsync("odd", "without {id}");
        await NameAsync("wallet_opened", "wallet_changed", "marten_wallet", "wallet/{id}");
        Assert.Equal(0, (await ImportAsync("odd")).Code);
        await ExecuteAsync("""update odd.mt_events set data = '{"Amount": 2}' where version = 2""");
        await FailsAsync("odd",
            $"Event 2 ('wallet_changed' of stream '{wallet}', version 2) cannot be copied: the stream 'wallet/{wallet}' of the book has " +
            "other events.");
        await ExecuteAsync("alter table odd.mt_events add column colour text");
        await FailsAsync("odd", "has the column colour, which is not known here");
        await ExecuteAsync("alter table odd.mt_events drop column colour, drop column is_archived");
        await FailsAsync("odd", "has no column is_archived");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Skipped_events_are_left_out_and_polymorphic_ones_fold()
    {
        await using var marten = await StoreAsync("skips", o => o.Events.EnableEventSkippingInProjectionsOrSubscriptions = true);
        await using var session = marten.LightweightSession();
        var wallet = session.Events.StartStream<MartenWallet>(new WalletOpened("amy", s_day), new WalletChanged(1000, Reason.Gift),
            new WalletChanged(15, Reason.Sale), new WalletFunded(new BankPayment("DE02"))).Id;
        await session.SaveChangesAsync();
        await marten.Storage.Database.MarkEventsAsSkipped([2]);
        await NameAsync("wallet_opened", "wallet_changed", "marten_wallet", "wallet/{id}");

        var (code, output, error) = await ImportAsync("skips");

        Assert.True(code == 0, output + error);
        Assert.Equal(["Warning: 1 event is marked as skipped in Marten, and left out."], WarningsIn(output));
        await using (var book = await OpenAsync())
            Assert.Equal(new Wallet($"amy {s_day:O}", 15, "SaleDE02"), (await book.ReadAsync<Wallet>(wallet)).State);
        await marten.Storage.Database.MarkEventsAsSkipped([3]);
        await FailsAsync("skips", $"An earlier import has copied version 2 of stream 'wallet/{wallet}', which is marked as skipped");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Streams_that_were_compacted_or_lack_events_and_tags_get_a_warning()
    {
        await using var marten = await StoreAsync("compact", options => options.Projections.LiveStreamAggregation<MartenWallet>());
        await using var session = marten.LightweightSession();
        var wallets = Enumerable.Range(0, 3).Select(_ => session.Events.StartStream<MartenWallet>(
            new WalletOpened("amy", s_day), new WalletChanged(1, Reason.Gift), new WalletChanged(2, Reason.Sale)).Id).ToList();
        await session.SaveChangesAsync();
        await session.Events.CompactStreamAsync<MartenWallet>(wallets[0]);
        await session.SaveChangesAsync();
        await ExecuteAsync($"delete from compact.mt_events where stream_id = '{wallets[1]}' and version = 2");
        await ExecuteAsync("create table compact.mt_event_tag_student (seq_id bigint)");

        var (mapping, import) = (await ImportAsync("compact"), await ImportAsync("compact"));

        Assert.True(import.Code == 0, import.Output + import.Error);
        Assert.Equal(WarningsIn(mapping.Output), WarningsIn(import.Output));
        Assert.Collection(WarningsIn(import.Output),
            line => Assert.Contains($"1 stream is compacted ('{wallets[0]}')", line, StringComparison.Ordinal),
            line => Assert.Contains($"1 stream lacks versions in Marten ('{wallets[1]}')", line, StringComparison.Ordinal),
            line => Assert.Contains("tags, which are not copied", line, StringComparison.Ordinal));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Order_times_and_archived_streams_are_kept_and_compared()
    {
        await using var marten = await StoreAsync("history", _ => { });
        var wallets = await OpenWalletsAsync(marten, 20);
        await ExecuteAsync("update history.mt_events set seq_id = 2 * seq_id + 100, timestamp = now() - seq_id * interval '1 day'");
        await ExecuteAsync($"update history.mt_events set is_archived = true where stream_id = '{wallets[3]}'");

        Assert.Equal(0, (await ImportAsync("history")).Code);

        await using (var book = await OpenAsync())
        {
            var events = await book.Streams.ReadTransactionsAsync().Select(each => each.Events.Single().Recorded).ToListAsync();
            Assert.Equal(wallets, events.Select(e => Guid.Parse(e.Stream.Key)));
            Assert.All(events, e => Assert.Equal(DateTimeOffset.Parse(e.Metadata.Headers!["marten-time"]), e.Metadata.Time));
            Assert.Same(events[3], Assert.Single(events, e => e.Metadata.Headers!.ContainsKey("marten-archived")));
            Assert.NotNull((await book.ReadAsOfAsync<Wallet>(wallets[9], DateTimeOffset.UtcNow.AddDays(-5))).State);
        }
        await OpenWalletsAsync(marten, 1); // gets a lower number than those that were copied
        await ExecuteAsync("update history.mt_events set timestamp = '2020-01-01' where seq_id < 100");
        await ExecuteAsync($"update history.mt_events set is_archived = true where stream_id = '{wallets[4]}'");
        await ExecuteAsync($"update history.mt_events set seq_id = seq_id + 1 where stream_id = '{wallets[5]}'");
        var (code, output, _) = await ImportAsync("history");
        Assert.Equal(1, code);
        Assert.All([$"{wallets[4]}\twas archived", $"{wallets[5]}\thas other times or numbers", "1 event later than", "2 of 21 streams"],
            text => Assert.Contains(text, output, StringComparison.Ordinal));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Reactions_get_the_events_of_a_later_run_only_on_request()
    {
        await using var marten = await StoreAsync("effects", _ => { });
        foreach (var (asks, expected) in new[] { ("false", 0), ("false", 0), ("true", 3) })
        {
            await OpenWalletsAsync(marten, 3);
            Assert.Equal(0, (await ImportAsync("effects", "--with-side-effects", asks)).Code);
            await using var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).AddTestHandlers().AddReaction<Greetings>()
                .Configure(o => o.Partitions = 2).OpenAsync();
            await book.WaitUntilSettledAsync();
            Assert.Equal(expected, Greetings.Sent.Count);
        }
    }

    private async Task<List<Guid>> OpenWalletsAsync(DocumentStore marten, int count)
    {
        var wallets = new List<Guid>();
        await using var session = marten.LightweightSession();
        for (; wallets.Count < count; await session.SaveChangesAsync())
            wallets.Add(session.Events.StartStream<MartenWallet>(new WalletOpened("amy", s_day)).Id);
        await NameAsync("wallet_opened", "wallet_changed", "marten_wallet", "wallet/{id}");
        return wallets;
    }

    private static string[] WarningsIn(string output) =>
        [.. output.Split(Environment.NewLine).Where(line => line.StartsWith("Warning: ", StringComparison.Ordinal))];

    [SkippableFact(typeof(MissingToolException))]
    public async Task Placement_rule_must_match_the_mapped_streams()
    {
        await using var marten = await StoreAsync("placed", _ => { });
        await using (var session = marten.LightweightSession())
        {
            session.Events.StartStream<MartenWallet>(Guid.NewGuid(), new WalletOpened("amy", s_day));
            await session.SaveChangesAsync();
        }
        await NameAsync("wallet_opened", "wallet_changed", "marten_wallet", "wallet/17:{id}");

        var (code, _, error) = await ImportAsync("placed", "--placement", "prefix : of walet");

        Assert.Equal((2, false), (code, Directory.Exists(_folder["book"])));
        Assert.Contains("'walet'; the book has 'wallet'", error, StringComparison.Ordinal);
        Assert.Equal(0, (await ImportAsync("placed", "--placement", "prefix : of wallet")).Code);
    }

    private async Task FailsAsync(string schema, string message)
    {
        var (code, output, error) = await ImportAsync(schema);
        Assert.True(code == 2, output);
        Assert.Contains(message, error, StringComparison.Ordinal);
    }

    private static async Task AppendAsync(DocumentStore marten, string tenant, params object[] events)
    {
        await using var session = marten.LightweightSession(tenant);
        session.Events.Append("purse", events);
        await session.SaveChangesAsync();
    }

    private async Task<DocumentStore> StoreAsync(string schema, Action<StoreOptions> configure)
    {
        var connection = (await postgres.StartedAsync()).ConnectionString;
        return DocumentStore.For(options =>
        {
            options.Connection(connection);
            options.DatabaseSchemaName = schema;
            configure(options);
        });
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create((await postgres.StartedAsync()).ConnectionString);
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Does what an operator does with the mapping file.</summary>
    private Task NameAsync(string opened, string changed, string aggregate, string streams) => File.WriteAllTextAsync(_folder["map"],
        JsonSerializer.Serialize(new
    {
        events = new Dictionary<string, string>
        {
            [opened] = "wallet.opened.v1", [changed] = "wallet.changed.v1", ["wallet_funded"] = "wallet.funded.v1",
        },
        streams = new Dictionary<string, string> { [aggregate] = streams },
    }));

    private ValueTask<Book> OpenAsync() => new DaybookBuilder().UseEmbedded(_folder["book"]).AddTestHandlers()
        .Configure(o => o.Partitions = 2).OpenAsync();

    private async Task<string[]> WordsAsync(string schema, int? port = null)
    {
        var connection = new NpgsqlConnectionStringBuilder((await postgres.StartedAsync()).ConnectionString);
        connection.Port = port ?? connection.Port;
        return ["import", "marten", "--from", connection.ConnectionString, "--from-schema", schema, "--map", _folder["map"], "--book",
            _folder["book"], "--partitions", "2"];
    }

    private async Task<(int Code, string Output, string Error)> ImportAsync(string schema, string? option = null, string? value = null,
        int? port = null)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        string[] words = [.. await WordsAsync(schema, port), .. option is null ? [] : new[] { option, value! }];
        return (await DaybookTool.RunAsync(words, _ => null, output, error), output.ToString(), error.ToString());
    }
}
