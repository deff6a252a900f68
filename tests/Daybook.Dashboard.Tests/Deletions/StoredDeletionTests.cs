using Daybook.Cli.Tests;
using Daybook.Embedded;
using Daybook.Servers.Leaks;
using Daybook.Tiering;

namespace Daybook.Dashboard.Tests.Deletions;

/// <summary>After a deletion, the files of a real store and of its copies have an aggregate's data only where the dry run said.</summary>
[Integration]
public sealed class StoredDeletionTests : IDisposable
{
    private const string Card = "4111111111111111", OtherCard = "5500005555555559";

    private static readonly StreamId s_ann = new("payer/ann");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Search_finds_the_events_only_in_the_copies_that_the_dry_run_names()
    {
        await using (var first = await Tiered().OpenAsync())
            await SpreadAsync(first);
        await using var book = await Tiered().OpenAsync();
        await Task.WhenAll(Enumerable.Range(0, 300).Select(i => SendAsync(book, new ChargeCard($"p{i}", $"m{i}", OtherCard, 1))));
        foreach (var status in book.Partitions)
            await book.OwnerOf(status.Partition).PrepareToLeaveAsync();
        await ((TieredLedgerStore)book.Storage.Value!.Ledgers).OffloadAsync();
        await book.Streams.ReadAsync(s_ann).CountAsync();
        Assert.Equal(["cache", "data/coordination", "data/ledgers", "data/read-models", "history"], Search(Card));
        var copy = Assert.Single((await book.Admin.PreviewAggregateDeletionAsync([s_ann])).Copies);

        await book.Admin.DeleteAggregatesAsync([s_ann]);

        Assert.Equal(("merchant/inn", 1), (copy.Stream.Value, copy.Events));
        Assert.Equal($"last paid with {Card}", (await book.ReadAsync<Merchant>("inn")).State!.Note);
        Assert.DoesNotContain("data/read-models", Search(Card));
        Assert.Empty((await book.Admin.DeleteAggregatesAsync([copy.Stream])).Copies);
        await book.Admin.BackUpAsync(Under.Folder(_folder["backups"]));
        await At("restored").RestoreAsync(Under.Folder(_folder["backups"]), new() { SideEffectsOff = false });
        await ExpectDeletedAsync("restored");
        Assert.Empty(Search(Card));
        Assert.Contains("backups", Search(OtherCard));

        DaybookBuilder Tiered() => At("data").WithTiers(tiers =>
            tiers.Memory("1 MiB").Disk(_folder["cache"], "64 MiB").Offload(Under.Folder(_folder["history"]), after: TimeSpan.Zero));
    }

    [Theory, InlineData("promote"), InlineData("repartition"), InlineData("truncate")]
    public async Task Aggregate_stays_deleted_in_a_sound_book(string operation)
    {
        var folder = operation == "truncate" ? "data" : "copy";
        await using (var book = await At("data").OpenAsync())
        {
            await SpreadAsync(book);
            await book.Admin.DeleteAggregatesAsync([s_ann]);
            await book.IdleAsync();
            if (operation == "promote")
                await book.Admin.PromoteAsync(At(folder));
            if (operation == "repartition")
                await book.Admin.RepartitionAsync(At(folder, partitions: 3).AllowRepeatedEvents(), 3);
            foreach (var status in operation == "truncate" ? book.Partitions : [])
                await book.Admin.TruncateAsync(status.Partition, status.Head!.Value);
        }

        await ExpectDeletedAsync(folder, operation == "repartition" ? 3 : 2);
        await ToolAsync("doctor", "--book", _folder[folder]);
        var (_, streams) = await InProcessTool.ToolAsync("streams", "list", "--book", _folder[folder]);
        Assert.Contains("payer/bob", streams, StringComparison.Ordinal);
        Assert.DoesNotContain(s_ann.Value, streams, StringComparison.Ordinal);
        var (_, events) = await InProcessTool.ToolAsync("streams", "read", s_ann.Value, "--book", _folder[folder]);
        Assert.DoesNotContain(Card, events, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Export_of_the_rest_can_be_imported_and_an_earlier_one_is_refused()
    {
        await using (var book = await At("data").OpenAsync())
        {
            await SpreadAsync(book);
            foreach (var key in "abcdef")
                await book.SendAsync(new ShowBoth("ann", $"{key}"), new CommandId(Guid.NewGuid()), new() { CorrelationId = "pair" });
        }
        await ToolAsync("export", "--book", _folder["data"], "--to", _folder["before"], "--copies", "--drop-pending");
        await using (var book = await At("data").OpenAsync())
            await book.Admin.DeleteAggregatesAsync([s_ann]);

        await ToolAsync("export", "--book", _folder["data"], "--to", _folder["after"], "--copies", "--drop-pending");
        await ToolAsync("import", "jsonl", "--from", _folder["after"], "--book", _folder["copy"], "--partitions=2");
        var (code, _) = await InProcessTool.ToolAsync("import", "jsonl", "--from", _folder["before"], "--book", _folder["data"]);

        await using (var copy = await At("copy").OpenAsync())
        {
            Assert.Null((await copy.ReadAsync<Payer>("ann")).State);
            Assert.Equal(OtherCard, (await copy.ReadAsync<Payer>("bob")).State!.Card);
            Assert.Equal($"last paid with {Card}", (await copy.ReadAsync<Merchant>("inn")).State!.Note);
            var events = await copy.Streams.ReadAllAsync(filter: new() { Types = ["cards.charged"] }).Select(e => e.Recorded).ToListAsync();
            Assert.Single(events, e => e is { Stream.Value: "merchant/inn", Tags: null });
            Assert.Equal(6, events.Count(e => e.Metadata.CorrelationId == "pair"));
        }
        Assert.NotEqual(0, code);
        await ExpectDeletedAsync("data");
    }

    private static async Task ToolAsync(params string[] words)
    {
        var (code, output) = await InProcessTool.ToolAsync(words);
        Assert.True(code == 0, output);
    }

    private static Task<Outcome> SendAsync(Book book, object command) => book.SendAsync(command, new CommandId(Guid.NewGuid())).AsTask();

    /// <summary>Leaves the card in tagged events, snapshots, results, a rejection, a timer and a dead letter.</summary>
    private static async Task SpreadAsync(Book book)
    {
        await SendAsync(book, new ChargeCard("bob", "bar", OtherCard, 1));
        await SendAsync(book, new ChargeCard("ann", "inn", Card, FraudCheck.Suspicious));
        for (var i = 0; i < 3; i++)
            await SendAsync(book, new ShowCard("ann"));
        await SendAsync(book, new BlockCard("ann"));
        await book.IdleAsync();
        Assert.NotEmpty(await book.DeadLetters.ListAsync());
    }

    private async Task ExpectDeletedAsync(string folder, int partitions = 2)
    {
        await using var book = await At(folder, partitions).OpenAsync();
        Assert.Null((await book.ReadAsync<Payer>("ann")).State);
        Assert.Equal(OtherCard, (await book.ReadAsync<Payer>("bob")).State!.Card);
        var late = await SendAsync(book, new ChargeCard("ann", "bar", OtherCard, 1));
        Assert.Equal("aggregate-deleted", Assert.IsType<Outcome.Rejected>(late).Reason);
    }

    private DaybookBuilder At(string folder, int partitions = 2) => new DaybookBuilder().UseEmbedded(_folder[folder])
        .AddHandlers(typeof(CardHandlers)).AddHandlers(typeof(PairHandlers)).AddTimers().AddReaction<FraudCheck>()
        .Configure(options => (options.Partitions, options.SnapshotEvery) = (partitions, 2));

    private string[] Search(string value) =>
    [
        .. new LeakSearch(value).InFolder(_folder.Path).Places.Select(place => place["file ".Length..].Split('/', '.'))
            .Select(path => path[0] == "data" ? $"data/{path[1]}" : path[0]).Distinct(),
    ];

    public sealed record ShowBoth(string Known, string Other);

    public static class PairHandlers
    {
        public static Decision Handle(ShowBoth c, Payer known, Payer? other) =>
            Decision.On(c.Known).Emit(new CardShown()).On(c.Other).Emit(new CardCharged(c.Other, $"shop {c.Other}", OtherCard, 1));
    }
}
