using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Testing;

namespace Daybook.Core.Tests.Refolds;

/// <summary>Documents that are keyed by their stream are refolded from that stream, as long as the build has recorded that they are.
/// </summary>
public sealed class StreamRefoldTests
{
    private readonly MarketBook _market = new();
    private readonly string _bystander = $"bystander {Guid.NewGuid():N}";

    [Theory, InlineData(ProjectionOrder.ByCommand), InlineData(ProjectionOrder.ByRecord), InlineData(ProjectionOrder.ByPartition)]
    public async Task Stream_with_transactions_is_refolded_alone_and_with_the_positions_of_a_rebuild(ProjectionOrder order)
    {
        await using (var first = await _market.OpenWithAsync(Add))
        {
            await MarketBook.SellAsync(first, "first secret", "second secret", _bystander);
            for (var other = 10; other < 16; other++)
                await first.Send(new SellTwice($"{other}", "1", "ann", "ann@example.org", "fish"));
            await first.WaitUntilSettledAsync();
        }
        await using var book = await _market.OpenWithAsync(Add);

        await RedactAsync(book, "sale/1");
        await book.Admin.DeleteAggregatesAsync([new("sale/2")]);

        Assert.Equal(1, Trails.TimesApplied(_bystander));
        Assert.StartsWith("[redacted]", (await book.ReadModel<Trail>().GetAsync("1"))!.Text, StringComparison.Ordinal);
        Assert.Null(await book.ReadModel<Trail>().GetAsync("2"));
        await book.ExpectEqualsRebuildAsync("trails");

        DaybookBuilder Add(DaybookBuilder builder) => order switch
        {
            ProjectionOrder.ByCommand => builder.AddProjection<TrailsByCommand, Trail>(),
            ProjectionOrder.ByRecord => builder.AddProjection<TrailsByRecord, Trail>(),
            _ => builder.AddProjection<TrailsByPartition, Trail>(),
        };
    }

    [Fact]
    public async Task Forgetting_reads_one_stream_until_another_stream_has_had_data_about_a_subject()
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<TrailsByCommand, Trail>());
        foreach (var (buyer, name) in new[] { ("ann", "Ann"), ("bob", "Bob"), ("cat", _bystander) })
            await book.Send(new Join(buyer, name));
        await book.WaitUntilSettledAsync();

        await book.PersonalData.ForgetAsync(new("buyer/bob"));

        Assert.Equal(1, Trails.TimesApplied(_bystander));
        Assert.DoesNotContain("Bob", (await book.ReadModel<Trail>().GetAsync("bob"))!.Text, StringComparison.Ordinal);

        await MarketBook.SellAsync(book, "a");
        await book.WaitUntilSettledAsync();
        await book.PersonalData.ForgetAsync(new("buyer/ann"));

        Assert.DoesNotContain("ann@", (await book.ReadModel<Trail>().GetAsync("1"))!.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData("sale/1"), InlineData("sale/2"), InlineData("buyer/1")]
    public async Task Document_of_several_streams_equals_a_rebuild(string deleted)
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<StrayTrails, Trail>());
        await MarketBook.SellAsync(book, "a", deleted == "sale/2" ? StrayTrails.Stray : "b");
        await book.Send(new Join("1", "One"));
        await book.Send(new Sell("1", "ann", "ann@example.org", "fish", "c", 1));
        await book.WaitUntilSettledAsync();

        await RedactAsync(book, "sale/1");
        await book.ExpectEqualsRebuildAsync("trails");
        await book.Admin.DeleteAggregatesAsync([new(deleted)]);

        await book.ExpectEqualsRebuildAsync("trails");
    }

    [Fact]
    public async Task Key_that_a_redaction_brings_about_is_recorded_too()
    {
        await using var book = await _market.OpenWithAsync(builder => builder.AddProjection<StrayTrails, Trail>());
        await MarketBook.SellAsync(book, "a", "b");
        await book.WaitUntilSettledAsync();

        await book.Admin.RedactAsync(new RedactionRequest(new("sale/2"), [1], [new("note", StrayTrails.Stray)], "Ticket"));
        Assert.Contains(StrayTrails.Stray, (await book.ReadModel<Trail>().GetAsync("1"))!.Text, StringComparison.Ordinal);
        await book.Admin.DeleteAggregatesAsync([new("sale/2")]);

        Assert.DoesNotContain(StrayTrails.Stray, (await book.ReadModel<Trail>().GetAsync("1"))!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Build_that_has_begun_without_the_record_never_gets_one()
    {
        var writer = new MemoryProjectionWriter<Trail>(new TrailsByCommand());
        await writer.StartAsync(default, new Epoch(1));

        await ((IOriginWriter)writer).StartOriginsAsync(default);

        Assert.False((await ((IRefoldWriter)writer).ReadProgressAsync()).Origins.AreKnown);
    }

    [Theory]
    [InlineData("sale/1", "sale/1", "name")]
    [InlineData("sale/1", "1", "id/sale")]
    [InlineData("sale/@tenant:north/1", "@tenant:north/sale/1", "name")]
    [InlineData("sale/@tenant:north/1", "@tenant:north/1", "id/sale")]
    [InlineData("sale/a/b", "a/b", "id/sale")]
    [InlineData("sale/1", "11", "mixed")]
    [InlineData("sale/@tenant:north/1", "1", "mixed")]
    public void Entry_leads_from_the_stream_to_the_key_and_back(string stream, string key, string entry)
    {
        var added = new HashSet<string>();

        KeyOrigins.None.Explain(new RecordedEvent(new(stream), new(1), default, "t", default, null!), key, added);

        var origins = new KeyOrigins(["start", .. added]);
        Assert.Equal(entry, Assert.Single(added));
        Assert.Equal(entry != "mixed", origins.AreKnown && origins.KeysOf(stream).Contains(key) && origins.StreamsOf(key).Contains(stream));
    }

    [Fact]
    public void Query_keeps_its_format()
    {
        using var encoder = new RecordEncoder();

        new StreamReplayQuery(new PartitionId(1), new("s"), from: 5, isByRecord: true).Write(encoder);

        Assert.Equal("0101730501", Convert.ToHexString(encoder.WrittenSpan));
    }

    private static async Task RedactAsync(Book book, string stream) =>
        await book.Admin.RedactAsync(new RedactionRequest(new(stream), [1], [new("note")], "Ticket"));
}
