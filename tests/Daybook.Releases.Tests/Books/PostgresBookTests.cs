using Daybook.Postgres.Store;
using Daybook.Releases.Accounts;
using Daybook.Releases.Features;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Debian;

namespace Daybook.Releases.Tests.Books;

/// <summary>Whole books that each release wrote to PostgreSQL: ledgers, coordination records, read models and keys.</summary>
[Integration, Collection(nameof(SharedPostgres))]
public sealed class PostgresBookTests(SharedPostgres postgres)
{
    public static TheoryData<string, string> Accounts => Fixture.Of("accounts-all-postgres");

    public static TheoryData<string, string> Features => Fixture.Of("features-all-postgres");

    public static TheoryData<string, string> Removals => Fixture.Of("removals-all-postgres");

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Removals))]
    public async Task Book_with_a_redaction_and_closed_tenants_is_whole(string release, string name)
    {
        using var fixture = await RestoreAsync(release, name);
        await SampleAssert.IsWholeAsync(fixture.Sample);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Accounts))]
    public async Task Book_is_whole_and_its_read_models_and_reaction_continue(string release, string name)
    {
        using var fixture = await RestoreAsync(release, name);
        await SampleAssert.ReadModelContinuesAsync((AccountsSample)fixture.Sample);
        await SampleAssert.IsWholeAsync(fixture.Sample);
        await SampleAssert.ReactionContinuesAsync((AccountsSample)fixture.Sample);
    }

    [SkippableTheory(typeof(MissingToolException))]
    [MemberData(nameof(Features))]
    public async Task Book_is_whole_and_its_timer_and_subscription_continue(string release, string name)
    {
        using var fixture = await RestoreAsync(release, name);
        await SampleAssert.IsWholeAsync(fixture.Sample);
        await SampleAssert.TimersFireOnceAsync(fixture.Sample);

        await using var book = await fixture.Sample.OpenAsync(SampleAssert.AfterDue);
        var students = await book.Streams.SubscribeAsync(FeaturesSample.Subscription, FeaturesSample.Enrollments)
            .Select(delivered => ((Enrolled)delivered.Deserialize()).Student).Take(3).ToListAsync();
        Assert.Equal(["cy", "dee", "ada"], students);
    }

    /// <summary>A dump that is loaded into another cluster stops its book, until an operator confirms that nothing is missing.</summary>
    private async Task<Fixture> RestoreAsync(string release, string name)
    {
        var fixture = await postgres.LoadAsync(release, name);
        var (sample, first) = (fixture.Sample, $"select min(number) from {PostgresDump.Schema}_store.store_format");
        Assert.False(Directory.Exists(sample.BookFolder), "A part of the book is not in PostgreSQL.");
        Assert.Equal(1, await PostgresDump.ExecuteAsync(sample.Postgres!, first));
        Assert.True(await PostgresFailover.ConfirmNoLossAsync(PostgresDump.OptionsFor(sample.Postgres!)));
        return fixture;
    }
}
