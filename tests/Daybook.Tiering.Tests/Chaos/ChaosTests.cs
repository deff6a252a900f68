using Daybook.Servers.Debian;
using Xunit.Abstractions;

namespace Daybook.Tiering.Tests.Chaos;

/// <summary>
/// A book with all tiers whose process and object store fail while clients use it. DAYBOOK_CHAOS sets how many processes are killed, one
/// after the other; DAYBOOK_CHAOS_SEED sets the seed of the faults.
/// </summary>
[Integration, Soak]
public sealed class ChaosTests(ITestOutputHelper output)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task K1_K3_K5_killed_book_with_all_tiers_equals_its_twin_without()
    {
        var (kills, seed) = (Setting.Number("DAYBOOK_CHAOS", 3), Setting.Number("DAYBOOK_CHAOS_SEED", 20_261_222));
        await using var run = await ChaosRun.StartAsync(seed, output);
        for (var life = 0; life < kills; life++)
            await run.LiveAsync();
        await run.ExpectTwinAsync();
    }

    /// <summary>A comparison that finds nothing proves nothing.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task K5_seeded_bug_is_found_when_ledgers_leave_without_a_whole_copy()
    {
        await using var run = await ChaosRun.StartAsync(seed: 1, output);
        var found = await Record.ExceptionAsync(async () =>
        {
            await run.LiveAsync(forgets: true);
            await run.ExpectTwinAsync();
        });
        Assert.Contains("does not exist in S3 bucket", found?.Message, StringComparison.Ordinal);
    }
}
