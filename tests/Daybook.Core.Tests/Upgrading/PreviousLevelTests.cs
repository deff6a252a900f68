using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>A book between the oldest level and the newest, which the previous release must still be able to open.</summary>
public sealed class PreviousLevelTests
{
    private const string RaisingRecord = """{"format":2,"naming":"Exact","mixed":false,"level":"0.2.0","raising":"0.3.0"}""";

    private static readonly RunningProcess s_previous = new("process 8 on previous-host", BookLevels.V03);

    [Fact]
    public async Task Journals_follow_each_level_that_the_book_gets()
    {
        var stores = await LevelBook.AtOldLevelAsync();
        await using var book = await stores.OpenAsync();
        await LevelBook.WriteAsync(book);

        await stores.ReplaceAsync(BookKeys.Naming, LevelTests.PreviousRecord); // as the previous release finalizes
        await JournalsReachAsync(stores, "0.3.0");
        Assert.True(await book.Admin.GetUpgradeStatusAsync() is { IsFinalized: false, PendingSteps: [] });

        await stores.FinalizeAsync(book);
        await JournalsReachAsync(stores, "0.7.0");
    }

    [Fact]
    public async Task Interrupted_finalization_of_the_previous_release_ends_at_its_level()
    {
        var stores = await LevelBook.AtOldLevelAsync();
        await stores.ReplaceAsync(BookKeys.Naming, RaisingRecord);
        stores.Others = () => [s_previous];

        await using var book = await stores.OpenAsync();

        await JournalsReachAsync(stores, "0.3.0");
        Assert.Equal(LevelTests.PreviousRecord, await stores.RecordAsync(BookKeys.Naming));
    }

    [Fact]
    public async Task Process_of_the_previous_release_prevents_finalizing()
    {
        var stores = await LevelBook.AtOldLevelAsync();
        await stores.ReplaceAsync(BookKeys.Naming, LevelTests.PreviousRecord);
        stores.Others = () => [s_previous];
        await using var book = await stores.OpenAsync();

        var refused = await Assert.ThrowsAsync<DaybookException>(() => stores.FinalizeAsync(book));

        Assert.Contains("previous-host", refused.Message, StringComparison.Ordinal);
        Assert.Equal(LevelTests.PreviousRecord, await stores.RecordAsync(BookKeys.Naming));
    }

    private static Task JournalsReachAsync(LevelBook stores, string level) => stores.PassTimeUntilAsync(
        async () => (await Task.WhenAll(stores.RecordAsync("journals/0"), stores.RecordAsync("journals/1")))
            .All(manifest => manifest.Contains($"\"level\":\"{level}\"", StringComparison.Ordinal)),
        $"the journals are at level {level}");
}
