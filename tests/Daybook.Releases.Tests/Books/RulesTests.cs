using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Releases.Rules;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>Books with states and projections for which the rules differed without the edition.</summary>
public sealed class RulesTests
{
    public static TheoryData<string, string> Books => Fixture.Of("rules");

    [Theory, MemberData(nameof(Books))]
    public async Task Change_that_is_not_acknowledged_is_refused(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var builder = new DaybookBuilder().UseEmbedded(fixture.Sample.BookFolder, Sample.SmallStore).AddHandlers(typeof(MeterHandlers))
            .Configure(options => options.Partitions = 2).Configure(options => options.MaxRecordBytes = 16 * 1024)
            .AddProjection<UnmarkedUsages, Usage>();

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync());

        Assert.Contains($"'{typeof(UnmarkedUsages)}': its stored build keeps its rows", error.Message, StringComparison.Ordinal);
        await SampleAssert.IsWholeAsync(fixture.Sample);
    }

    [Theory, MemberData(nameof(Books))]
    public async Task Conventions_apply_to_whole_and_to_truncated_aggregates(string release, string name)
    {
        using var fixture = new Fixture(release, name);

        await using var book = await fixture.Sample.OpenAsync();

        Assert.Equal(new Meter(20) { Id = "new", Version = 7, Last = -1 }, (await book.ReadAsync<Meter>(RulesSample.Whole)).State);
        Assert.Equal(new Meter(84) { Id = "old0", Version = 7 }, (await book.ReadAsync<Meter>(RulesSample.Truncated)).State);
    }

    [Theory, MemberData(nameof(Books))]
    public async Task Read_model_of_a_truncated_book_continues_in_its_stored_order(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();

        await fixture.Sample.Next.SendAsync(book);
        await book.SettleAsync();

        Assert.Equal(new Usage(184, 8), await book.ReadModel<Usage>().GetAsync($"meter/{RulesSample.Truncated}"));
        Assert.All(book.Projections.Status, status => Assert.Equal(
            (release == "0.4.0" ? ProjectionOrder.ByPartition : ProjectionOrder.ByCommand, false, false),
            (status.Order, status.IsOutOfOrder, status.IsIncomplete)));
    }

    [Projection(Name)]
    private sealed class UnmarkedUsages : Usages;
}
