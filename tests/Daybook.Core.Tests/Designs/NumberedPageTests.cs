using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Servers;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

public sealed class NumberedPageTests
{
    [Fact]
    public async Task Deep_pages_have_their_documents_and_the_count_of_their_tenant()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers<Immutable>))
            .AddProjection<Rows, Row>().OpenAsync();
        await book.Send(new Start(1));
        await book.ForTenant("north").SendAsync(new Start(1), CommandId.From("north", "1"));
        await book.IdleAsync();
        var query = book.ForTenant("north").ReadModel<Row>().Query();

        var page = await query.NumberedPageAsync(1002, 10);
        var beyond = await query.NumberedPageAsync(int.MaxValue, 1000);

        Assert.Equal(("10010", 10_025L, 1003L, true), (page.Items[0].Key, page.TotalCount, page.PageCount, page.HasNext));
        Assert.Equal((0, 10_025L, false), (beyond.Items.Count, beyond.TotalCount, beyond.HasNext));
        await Assert.ThrowsAsync<DaybookException>(async () => await query.NumberedPageAsync(0, 10));
        await Assert.ThrowsAsync<DaybookException>(async () => await query.NumberedPageAsync(1, 0));
    }

    private sealed record Row(string Name);

    [Projection("numbered_rows")]
    private sealed class Rows : IDocumentProjection<Row>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => Enumerable.Range(0, 10_025).Select(i => $"{i:D5}");

        public Row? Apply(string key, Row? document, ProjectedEvent projected) => new(key);
    }
}
