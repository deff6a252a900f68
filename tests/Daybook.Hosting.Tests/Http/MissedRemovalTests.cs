using Daybook.Projections;
using Daybook.Testing;
using Microsoft.AspNetCore.Builder;

namespace Daybook.Hosting.Tests.Http;

[Integration]
public sealed class MissedRemovalTests
{
    [Fact]
    public async Task Client_learns_the_cause_and_where_the_remedy_is_but_no_name_or_reason()
    {
        await using var gateway = await Gateway.StartAsync(
            conventions: api => api.MapGet("/labels", (IReadModel<Label> labels) => labels.AllowStale().Query().CountAsync()),
            book: book => book.AddProjection<Labels, Label>());
        await gateway.SendAsync(nameof(Put), """{"jar":"a","amount":1}""");
        await gateway.Book.WaitUntilSettledAsync(Wait.Limit);
        await gateway.Book.Admin.PauseConsumerAsync("labels", "ticket 4711");
        await gateway.Book.Admin.DeleteAggregatesAsync([new("jar/a")], new RemovalOptions { Force = true });

        var detail = (await gateway.Client.GetAsync("/daybook/labels")).Problem(503);

        Assert.Contains("has missed a removal", detail, StringComparison.Ordinal);
        Assert.Contains("'progress' health check", detail, StringComparison.Ordinal);
        Assert.DoesNotMatch("labels|4711|jar", detail);
    }
}
