using System.Text.Json;
using Daybook.Embedded.Coordination;
using Daybook.Releases.Accounts;
using Daybook.Releases.Commands;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>Commands that only the runs of a release's command index remember.</summary>
public sealed class CommandIndexTests
{
    public static TheoryData<string, string> Books => Fixture.Of("command-index");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Retries_are_answered_from_runs_with_and_without_outcomes(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var manifest = await ManifestAsync(fixture.Sample);
        await using var book = await fixture.Sample.OpenAsync(SampleAssert.AfterDue);
        var head = book.Partitions[0].Head!.Value.Value;

        var truncated = Assert.IsType<Outcome.Accepted>(await CommandIndexSample.Truncated.SendAsync(book)).Position.Offset.Value;
        var kept = Assert.IsType<Outcome.Accepted>(await CommandIndexSample.Kept.SendAsync(book)).Position.Offset.Value;

        Assert.InRange(manifest.GetProperty("start").GetInt64(), truncated + 1, kept);
        Assert.True(head - kept > 1000, "The command is still in the window.");
        Assert.True(RunOf(manifest, truncated).TryGetProperty("hasOutcomes", out _));
        Assert.False(RunOf(manifest, kept).TryGetProperty("hasOutcomes", out _));
        Assert.Equal(100, (await book.ReadAsync<Account>("truncated")).State!.Balance);
        Assert.Equal(100, (await book.ReadAsync<Account>("kept")).State!.Balance);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Id_in_a_run_cannot_be_used_for_another_command(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync();
        foreach (var (step, key) in new[] { (CommandIndexSample.Truncated, "truncated"), (CommandIndexSample.Kept, "kept") })
        {
            var reused = await Assert.ThrowsAsync<DaybookException>(() => book.SendAsync(new Deposit(key, 99), step.Id).AsTask());
            Assert.Equal(ErrorCode.CommandIdReused, reused.Code);
        }
    }

    private static JsonElement RunOf(JsonElement manifest, long offset) => Assert.Single(
        manifest.GetProperty("commands").GetProperty("runs").EnumerateArray(),
        run => run.GetProperty("from").GetInt64() <= offset && offset < run.GetProperty("end").GetInt64());

    private static async Task<JsonElement> ManifestAsync(Sample sample)
    {
        await using var coordinator = await LocalCoordinator.OpenAsync(Path.Combine(sample.BookFolder, "coordination"));
        return JsonElement.Parse((await coordinator.ReadAsync("journals/0"))!.Value.Span);
    }
}
