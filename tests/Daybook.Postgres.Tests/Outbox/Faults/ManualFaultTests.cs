using System.Text.RegularExpressions;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Outbox.Faults;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed partial class ManualFaultTests(SharedPostgres postgres)
{
    private const string RecordCommits = """
        create table committed (stream text);
        create function note() returns trigger language plpgsql as
            $$ begin insert into committed values (new.content::json->>'stream'); return new; end $$;
        create trigger note after insert on daybook_outbox for each row execute function note();
        create trigger note after insert on plain for each row execute function note();
        select 1
        """;

    [Fact]
    public void Every_example_that_queues_is_tested_as_the_manual_has_it()
    {
        var bodies = Body().Matches(Read("outbox.md")).Select(body => body.Value)
            .Where(body => body.Contains(".Enqueue", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(bodies);
        Assert.All(bodies, body => Assert.Contains(
            body.Replace("\n", "\n    ", StringComparison.Ordinal), Read("ManualExamples.cs"), StringComparison.Ordinal));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("post", false), InlineData("post", true), InlineData("retries", false), InlineData("npgsql", false)]
    [InlineData("npgsql", true)]
    public async Task Example_opens_exactly_the_committed_wallets_whichever_call_fails(string example, bool ofRelay)
    {
        await using var app = new FaultyClub(await postgres.DatabaseAsync());
        await app.StartAsync(retries: example == "retries");
        await app.QueryAsync(RecordCommits);

        var returned = await app.RunAsync(run => RunAsync(app, example, $"w{run}"), ofRelay);

        var committed = (await app.QueryAsync("select string_agg(stream, ',') from committed")).Split(',');
        Assert.True(returned.Count > 4, "too few calls have failed");
        foreach (var (run, hasReturned) in returned.Index())
            Assert.Equal(hasReturned || committed.Contains($"diary/w{run}") ? "opened" : null, await app.Club.TextAsync($"w{run}"));
    }

    private static async Task RunAsync(FaultyClub app, string example, string wallet)
    {
        if (example == "npgsql")
        {
            await using var connection = await app.Source.OpenConnectionAsync();
            Assert.IsType<Outcome.Accepted>(await ManualExamples.OpenWithNpgsqlAsync(connection, app.Club.Book, wallet));
            return;
        }
        await using var db = app.Club.Open();
        if (example == "post")
            Assert.True(await ManualExamples.PostAsync(wallet, db, default));
        else
            await ManualExamples.OpenWithRetriesAsync(db, wallet);
    }

    private static string Read(string name)
    {
        using var reader = new StreamReader(typeof(ManualFaultTests).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    [GeneratedRegex(@"\n\{\n.*?\n\}", RegexOptions.Singleline)]
    private static partial Regex Body();
}
