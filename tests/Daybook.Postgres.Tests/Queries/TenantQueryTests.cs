using Daybook.Postgres.Queries;
using Daybook.Postgres.Tests.Atomic;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Queries;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class TenantQueryTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Query_built_outside_a_scope_is_limited_in_one_and_one_in_SQL_fails()
    {
        await using var book = await new DaybookBuilder().UseMemory().UsePostgresProjections(await postgres.DatabaseAsync())
            .AddHandlers(typeof(JarHandlers)).AddProjection<OrdinaryJarLevels, JarLevel>().OpenAsync();
        foreach (var tenant in new[] { "north", "south" })
        {
            var accepted = (Outcome.Accepted)await book.ForTenant(tenant).SendAsync(new Pour("a", "b", 1), CommandId.From("pour", "a"));
            await book.Projections.WaitForAsync(JarLevels.Name, await book.PositionsOfAsync(accepted));
        }
        var (query, inSql) = (book.ReadModel<JarLevel>().Query(), book.ReadModel<JarLevel>().InPostgres());
        Assert.Equal((4, 4), (await query.CountAsync(), await inSql.CountAsync()));

        using var entered = book.EnterTenant("north");
        Assert.Equal(["jar/a", "jar/b"], (await query.PageAsync(9)).Items.Select(pair => pair.Key));
        var groups = await query.Where(o => o.Amount * o.Amount > 0).GroupBy(o => o.Amount).SelectAsync(g => g.Count());
        var joined = await query.Join(book.ReadModel<JarLevel>(), _ => "jar/b", (_, other) => other?.Changes).PageAsync(9);
        Assert.Equal([1, 1], groups);
        Assert.Equal([1, 1], joined.Items.Select(pair => pair.Value));
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await inSql.CountAsync());
        Assert.Contains("tenant's scope", error.Message, StringComparison.Ordinal);
    }
}
