using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Books;

/// <summary>The database goes back to an earlier state, as after a crash, a failover or a restore, while no events arrive.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class LostCommitTests(SharedPostgres postgres)
{
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("update daybook.checkpoints set next_offset = 0", true)]
    [InlineData("update daybook.checkpoints set next_offset = 0", false)]
    [InlineData("delete from daybook.checkpoints", true)]
    public async Task Lost_events_are_applied_again(string loss, bool waits)
    {
        var database = await postgres.DatabaseAsync();
        await using var book = await new DaybookBuilder().UseMemory().UsePostgresProjections(database).AddHandlers(typeof(TalkHandlers))
            .AddProjection<Hearing, Heard>().Configure(o => o.Partitions = 2).OpenAsync();
        var positions = new List<Position>();
        for (var i = 0; i < 10; i++)
            positions.Add(((Outcome.Accepted)await book.SendAsync(new Speak($"t{i}", "words"), new CommandId(Guid.NewGuid()))).Position);
        await book.Projections.WaitForAsync("heard", positions, TalkBook.Limit);

        await Sql.ExecuteAsync(database, $"begin; {loss}; delete from daybook.projection_heard_v1; commit");
        if (waits)
            await book.Projections.WaitForAsync("heard", positions, TalkBook.Limit);
        else
            await Wait.UntilAsync(async () => (await book.ReadModel<Heard>().GetAsync("all"))?.Count >= 10, "the loss was repaired");

        Assert.Equal(new Heard(10), await book.ReadModel<Heard>().GetAsync("all"));
    }
}
