using System.Globalization;
using Daybook.Postgres.Tests.Ledgers;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Xunit.Abstractions;

namespace Daybook.Postgres.Tests.Subjects;

/// <summary>The transactions that store the keys of new data subjects.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class SharedKeyCommitTests(SharedPostgres postgres, ITestOutputHelper output)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Concurrent_commands_share_them()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        await using var book = await new DaybookBuilder().UsePostgres(stores.Options).WithTalks().OpenAsync();

        await Task.WhenAll(Enumerable.Range(0, 500).Select(async i => await book.RegisterAsync($"guest{i}", "Ann")));

        var commits = await stores.QueryAsync($"select count(distinct xmin::text) from {stores.Options.KeysSchema}.subject_keys");
        output.WriteLine($"{commits} commits");
        Assert.InRange(int.Parse(commits, CultureInfo.InvariantCulture), 1, 100);
    }
}
