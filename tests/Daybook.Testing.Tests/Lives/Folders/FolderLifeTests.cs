using Daybook.Files;
using Daybook.Servers.Files;
using Daybook.Testing.Faults;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The life of a book whose ledgers and records are in the embedded store, on simulated files under Windows' rules.</summary>
public sealed class FolderLifeTests
{
    private readonly SimulatedFileSystem _files = new() { Faults = { SharingViolationRate = 0.2 } };

    public static TheoryData<int> Seeds => Tier.Range(0, 19, [0]);

    [Fact]
    public async Task Life_that_removes_and_copies_data_matches_the_model() => Assert.Empty(await LiveAsync(_files, seed: 0,
        Step.OfScript(seed: 0, [Operation.Work, Operation.Redact, Operation.Offload, Operation.Backup, Operation.Restore])));

    [Theory, MemberData(nameof(Seeds)), Soak]
    public async Task Random_life_matches_the_model(int seed) => Assert.Empty(await LiveAsync(_files, seed, Step.OfShortLife(seed)));

    [Fact, Soak]
    public async Task Store_that_replaces_open_segments_is_found_only_under_the_rules_of_Windows()
    {
        var steps = Step.OfScript(seed: 0, [Operation.Work, Operation.Redact]);
        var linux = new SimulatedFileSystem { Faults = { WindowsRules = false } };

        Assert.Empty(await LiveAsync(new OpenSegments(linux), seed: 0, steps));
        var failures = await LiveAsync(new OpenSegments(new SimulatedFileSystem()), seed: 0, steps);

        Assert.Contains(failures, failure => failure is TimeoutException); // the redaction never ends
        Assert.Contains(failures, failure => failure.Message.Contains("because it is open", StringComparison.Ordinal));
    }

    private static async Task<List<Exception>> LiveAsync(IFileSystem files, int seed, Step[] steps)
    {
        await using var sites = new FolderSites(files);
        var life = new Life(seed, new Application { NewSite = sites.New }, trace: null);
        return Record.Exception(() => life.Run(steps)) is { } failure ? [failure, .. sites.SpaceFailures] : [.. sites.SpaceFailures];
    }

    /// <summary>Seeded bug: a segment is still open when its rewritten file is renamed over it.</summary>
    private sealed class OpenSegments(IFileSystem inner) : FileSystemDecorator(inner)
    {
        public override void Rename(string from, string to)
        {
            using var segment = to.EndsWith(".log", StringComparison.Ordinal) ? OpenRead(to) : null;
            try
            {
                base.Rename(from, to);
            }
            catch (UnauthorizedAccessException refused)
            {
                throw new IOException(refused.Message); // skips the retries, which take real time
            }
        }
    }
}
