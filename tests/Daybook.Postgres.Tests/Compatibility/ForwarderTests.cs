using Daybook.Postgres.CommandLine;
using Daybook.Postgres.Tests.Builds;
using Daybook.Postgres.Tests.Raw;
using Daybook.Postgres.Tests.Support;
using Daybook.Postgres.Tests.Tables;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Testing.Compliance;
using Daybook.Testing.Projections;

namespace Daybook.Postgres.Tests.Compatibility;

/// <summary>The members of 0.1.0-preview that are kept as forwarders.</summary>
[Collection(BuildsCollection.Name)]
public sealed class ForwarderTests(SharedPostgres postgres)
{
    private readonly MemoryEventFeed _feed = new(default);

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Projections_are_added_through_the_storage_builder()
    {
        var database = await postgres.DatabaseAsync();
        var builder = new DaybookBuilder().UseMemory().UsePostgresProjections(database);

        ((IStorageBuilder)builder).AddRawProjection<RawProjectionTests.Lines>()
            .AddTableProjection<TableProjectionTests.Rows, TableProjectionTests.Row>();

        await using var book = await builder.OpenAsync();
        await Wait.UntilAsync(() => book.Projections.Status.All(s => s.State == ProjectionState.Running), "the projections run");
        Assert.Equal("lines rows", await Sql.QueryAsync(database, "select distinct projection from daybook.checkpoints order by 1"));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Commands_rebuild_switch_verify_and_drop()
    {
        var database = await postgres.DatabaseAsync();
        await using var node = await Node.StartAsync(database, [_feed]);
        await node.AppliedAsync(_feed.Append("s", new Added(1, "a")));

        await ExpectAsync(database, "rebuild tally --manual --version 1", 0, "has caught up");
        await ExpectAsync(database, "switch --build 2 tally", 0, "build 2");
        await ExpectAsync(database, "back tally --behind", 0, "build 1");
        await ExpectAsync(database, "drop tally --build=2", 0, "build 2");
        await ExpectAsync(database, "verify tally --sample 100%", 0, "1 rows compared");
        await Sql.ExecuteAsync(database, "delete from daybook.projection_tally_v1");
        await ExpectAsync(database, "verify tally", 1, "no row");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Commands_show_retry_and_skip_a_parked_projection()
    {
        var database = await postgres.DatabaseAsync();
        await using var node = await Node.StartAsync(database, [_feed]);
        _feed.Append("s", new Broken("a"));
        var last = _feed.Append("s", new Added(1, "a"));

        foreach (var (command, answer) in new[] { ("retry tally 0", "retries at 0@0"), ("unpark tally", "retries at 0@0"),
            ("skip tally 0@0 --build 1", "0@0") })
        {
            await Wait.UntilAsync(async () => (await RunAsync(database, "status")).Text.Contains("Parked at", StringComparison.Ordinal),
                "the status shows it as parked");
            await ExpectAsync(database, command, 0, answer);
        }

        await node.AppliedAsync(last);
    }

    [Theory]
    [InlineData("", "Specify one of these commands")]
    [InlineData("frob", "no command 'projections frob'")]
    [InlineData("rebuild", "The name of the projection is missing")]
    [InlineData("drop tally --build", "--build needs a value")]
    [InlineData("drop tally --build x", "--build must be a non-negative integer")]
    [InlineData("skip tally 1@", "'1@' is not a position")]
    [InlineData("back tally --force", "'--force' was not understood")]
    public Task Invalid_command_is_reported_before_the_database_is_used(string command, string error) =>
        ExpectAsync(database: "", command, 2, error);

    private static async Task ExpectAsync(string database, string command, int code, string text)
    {
        var ran = await RunAsync(database, command);
        Assert.True(ran.Code == code && ran.Text.Contains(text, StringComparison.Ordinal), $"'{command}' returned {ran.Code}: {ran.Text}");
    }

    private static async Task<(int Code, string Text)> RunAsync(string database, string command)
    {
        var (output, error) = (new StringWriter(), new StringWriter());
        var code = await ProjectionCommands.RunAsync(command.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            new PostgresProjectionOptions { ConnectionString = database }, output, error, new HurriedTime());
        return (code, (code == 2 ? error : output).ToString());
    }
}
