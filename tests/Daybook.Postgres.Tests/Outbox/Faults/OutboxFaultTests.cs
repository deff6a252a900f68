using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Xunit.Sdk;

namespace Daybook.Postgres.Tests.Outbox.Faults;

/// <summary>Combines retries, transactions and interceptors, and cuts the connections at each of their database calls.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class OutboxFaultTests(SharedPostgres postgres)
{
    /// <summary>The default tier takes every seventh combination, which covers each value of each dimension.</summary>
    public static IEnumerable<object[]> Recipes(bool isSample) =>
        (from retry in Enum.GetValues<Retry>()
         from scope in Enum.GetValues<Scope>()
         from hook in Enum.GetValues<Hook>()
         select new object[] { retry, scope, hook }).Where((_, index) => index % 7 == 0 == isSample);

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Recipes), true)]
    public Task Book_has_the_commands_of_the_committed_attempts_in_order(Retry retry, Scope scope, Hook hook) =>
        CheckAsync(retry, scope, hook);

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Recipes), false), Soak]
    public Task All_other_combinations_pass_too(Retry retry, Scope scope, Hook hook) => CheckAsync(retry, scope, hook);

    [SkippableFact(typeof(MissingToolException))]
    public async Task Seeded_bugs_are_found()
    {
        await postgres.StartedAsync();
        await Assert.ThrowsAsync<EqualException>(() => CheckAsync(Retry.Strategy, Scope.Explicit, Hook.None, new KeepsFailedRows()));
        await Assert.ThrowsAsync<EqualException>(() => CheckAsync(Retry.None, Scope.Save, Hook.None,
            sql: "alter table daybook_outbox alter id restart with 9999 set increment by -1"));
    }

    private async Task CheckAsync(Retry retry, Scope scope, Hook hook, IInterceptor? bug = null, string sql = "select 1")
    {
        await using var app = new FaultyClub(await postgres.DatabaseAsync());
        var recipe = new Recipe(retry, scope, hook);
        await app.StartAsync(retry >= Retry.Strategy, options => options.AddInterceptors(recipe.IsLate ? [] : new[] { bug ?? recipe }));
        await app.QueryAsync($"{sql}; select 1");

        var returned = await app.RunAsync(run => recipe.RunAsync(app.Club, run));

        var members = (await app.QueryAsync("select string_agg(\"Id\", ',') from \"Members\"")).Split(',');
        var committed = recipe.Attempts.FindAll(attempt => members.Contains(attempt.Name));
        var expected = retry == Retry.StrategyWithNewIds ? committed : [.. committed.DistinctBy(attempt => attempt.Run)];
        Assert.Equal(string.Concat(expected.Select(each => $"{each.Name}a {each.Name}b ")), await app.Club.TextAsync("ann"));
        Assert.True(returned.Count > 6, "too few calls have failed");
        Assert.True(2 * (committed.Count - expected.Count) == (await app.Club.Book.DeadLetters.ListAsync()).Count, "only reused ids fail");
        foreach (var (run, queued) in recipe.Queued)
        {
            var commits = committed.Count(attempt => attempt.Run == run);
            if (commits == 1)
                Assert.IsType<Outcome.Accepted>(await queued.OutcomeAsync());
            Assert.True(commits > 0 || !returned[run], $"Run {run} has returned without a commit.");
        }
    }

    /// <summary>Writes the rows of a failed save with the next one.</summary>
    private sealed class KeepsFailedRows : SaveChangesInterceptor
    {
        public override Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
        {
            var rows = eventData.Context!.Set<Dictionary<string, object>>("DaybookOutbox");
            foreach (var row in rows.Local.ToList())
                rows.Add(new() { ["key"] = row["key"], ["content"] = row["content"] });
            return Task.CompletedTask;
        }
    }
}
