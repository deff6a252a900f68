using Daybook.Releases.Accounts;
using Daybook.Releases.Atomic;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Releases.Tests.Books;

/// <summary>Read models, reaction progress and timers that each release wrote to PostgreSQL, loaded from a dump into a real
/// server.</summary>
[Integration, Collection(nameof(SharedPostgres))]
public sealed class PostgresReadModelTests(SharedPostgres postgres)
{
    public static TheoryData<string, string> Accounts => Fixture.Of("accounts-postgres");

    public static TheoryData<string, string> Features => Fixture.Of("features-postgres");

    public static TheoryData<string, string> Atomic => Fixture.Of("atomic-postgres");

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Accounts))]
    public async Task Documents_tables_and_reactions_continue_without_a_rebuild(string release, string name)
    {
        using var fixture = await postgres.LoadAsync(release, name);
        await SampleAssert.ReadModelContinuesAsync((AccountsSample)fixture.Sample);
        await SampleAssert.IsWholeAsync(fixture.Sample);
        await SampleAssert.ReactionContinuesAsync((AccountsSample)fixture.Sample);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Features))]
    public async Task Pending_timer_fires_once(string release, string name)
    {
        using var fixture = await postgres.LoadAsync(release, name);
        await SampleAssert.IsWholeAsync(fixture.Sample);
        await SampleAssert.TimersFireOnceAsync(fixture.Sample);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Atomic))]
    public async Task Atomic_projection_continues_from_its_position(string release, string name)
    {
        using var fixture = await postgres.LoadAsync(release, name);
        var position = await PostgresDump.ExecuteAsync(fixture.Sample.Postgres!, $"select position from {PostgresDump.Schema}.positions");
        await AtomicAssert.ContinuesAsync((AtomicSample)fixture.Sample, position);
        await SampleAssert.IsWholeAsync(fixture.Sample);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Accounts))]
    public async Task Tool_needs_no_write_access_and_leaves_migration_to_the_book(string release, string name)
    {
        using var fixture = await postgres.LoadAsync(release, name);
        var readOnly = $"{fixture.Sample.Postgres};Options=-c default_transaction_read_only=on";
        string[] place = ["--postgres", readOnly, "--schema", PostgresDump.Schema];
        var beforeUpgrade = await InProcessTool.RunAsync(["projections", "status", .. place], highest: 2);
        Assert.Matches($"{Balances.Name}|has format [0-9]+, but this version needs", beforeUpgrade);

        await (await fixture.Sample.OpenAsync()).DisposeAsync();

        // The sample's failing reaction may have parked before the book closed, which the tool reports with 1.
        var status = await InProcessTool.RunAsync(["projections", "status", .. place], highest: 1);
        Assert.Contains(Balances.Name, status, StringComparison.Ordinal);
        Assert.Contains("mails", await InProcessTool.RunAsync(["reactions", "list", .. place], highest: 1), StringComparison.Ordinal);
    }
}
