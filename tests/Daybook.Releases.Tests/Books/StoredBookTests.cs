using Daybook.Releases.Accounts;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>Books that the binaries of each release wrote, with read models in SQLite.</summary>
public sealed class StoredBookTests
{
    public static TheoryData<string, string> Books =>
        Fixture.Of(SampleCatalog.Names.Where(name => !name.EndsWith("-postgres", StringComparison.Ordinal)));

    public static TheoryData<string, string> Accounts => Fixture.Of("accounts");

    public static TheoryData<string, string> Reactions => Fixture.Of("accounts", "killed", "repartitioned");

    [Fact]
    public void Every_release_has_the_samples_of_the_release_before_it()
    {
        string[] expected = ["accounts", "accounts-postgres", "bank", "in-doubt", "keys", "killed", "truncated"];
        Assert.Contains("0.1.0-preview", Fixture.Releases);
        Assert.Contains("0.1.0", Fixture.Releases);
        Assert.Contains("0.2.0", Fixture.Releases);
        Assert.Contains("0.3.0", Fixture.Releases);
        Assert.Contains("0.4.0", Fixture.Releases);
        Assert.Contains("0.5.0", Fixture.Releases);
        foreach (var release in Fixture.Releases.OrderBy(name => Version.Parse(name.Split('-')[0])).ThenByDescending(name => name.Length))
        {
            Assert.All(expected, name => Assert.True(IsRecorded(release, name), $"{release} lacks '{name}'."));
            expected = [.. SampleCatalog.Names.Append("bank").Where(name => IsRecorded(release, name))];
        }
        Assert.Empty(SampleCatalog.Names.Except(expected));
    }

    [SkippableTheory]
    [MemberData(nameof(Books))]
    public async Task Book_reads_as_its_release_recorded_answers_retries_and_continues(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await SampleAssert.IsWholeAsync(fixture.Sample);
    }

    [Theory]
    [MemberData(nameof(Reactions))]
    public async Task Parked_reaction_repeats_nothing_and_skips_nothing(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await SampleAssert.ReactionContinuesAsync((AccountsSample)fixture.Sample);
    }

    [Theory]
    [MemberData(nameof(Accounts))]
    public async Task Read_model_continues_without_a_rebuild(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await SampleAssert.ReadModelContinuesAsync((AccountsSample)fixture.Sample);
    }

    /// <summary>0.2.0 rejects the keys of one sample, only 0.4.0 writes shared ids, only 0.5.0 loses comparers, and deletions and read
    /// models of states begin with 0.6.0.</summary>
    private static bool IsRecorded(string release, string name) =>
        File.Exists(Fixture.ArchiveOf(release, name)) || (release, name) is ("0.2.0", "reserved-keys")
        || (name == "shared-ids" && Version.Parse(release.Split('-')[0]) > new Version(0, 4, 0))
        || (name == "lost-comparer" && Version.Parse(release.Split('-')[0]) > new Version(0, 5, 0))
        || (name is "deletions" or "states" or "states-postgres" && Version.Parse(release.Split('-')[0]) < new Version(0, 6, 0));
}
