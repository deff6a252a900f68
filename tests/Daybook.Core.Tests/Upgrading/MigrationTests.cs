using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>A book below level 0.6.0 in stores that several processes share. The archives of real releases have their own tests.</summary>
public sealed class MigrationTests
{
    private const string OldRecord = """{"format":2,"naming":"Exact","mixed":false,"level":"0.4.0"}""";
    private const string PendingRecord = """{"format":1,"from":"0.4.0"}""";

    private readonly LevelBook _stores = new();

    [Fact]
    public async Task Start_raises_the_book_and_its_journals_to_0_6_0_and_no_further()
    {
        await WriteOldAsync();

        await using var book = await OpenAsync();

        Assert.Equal(LevelTests.PreviousRecord, await _stores.RecordAsync(BookKeys.Naming));
        Assert.All(book.Partitions, each => Assert.Equal(BookLevels.V06, book.OwnerOf(each.Partition).Journal.Manifest.Level));
        Assert.Equal(2, await book.Streams.ReadAllAsync().CountAsync());
        Assert.Single(_stores.Log.Lines, line => line.Contains("migrated from level 0.4.0 to 0.6.0", StringComparison.Ordinal));
    }

    [Theory, InlineData("process 7 on old-host"), InlineData("process 7 on old-host, up to level 0.6.0")]
    public async Task Running_process_of_any_earlier_release_refuses_the_start_and_is_named(string label)
    {
        await WriteOldAsync();
        var before = await _stores.ReadAsync(BookKeys.Naming);
        _stores.Others = () => [RunningProcess.Parse(label)];

        var refused = await Assert.ThrowsAsync<DaybookException>(OpenAsync);

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("running on it: process 7 on old-host. Stop", refused.Message, StringComparison.Ordinal);
        Assert.Same(before, await _stores.ReadAsync(BookKeys.Naming));
    }

    [Fact]
    public async Task Earlier_process_that_starts_during_the_raise_undoes_it()
    {
        await WriteOldAsync();
        _stores.Updating = (_, _) => _stores.Others = () => [LevelBook.Older];

        await Assert.ThrowsAsync<DaybookException>(OpenAsync);

        Assert.Equal(OldRecord, await _stores.RecordAsync(BookKeys.Naming));
    }

    [Fact]
    public async Task Interrupted_finalization_of_an_earlier_release_ends_at_0_6_0()
    {
        await WriteOldAsync();
        await _stores.ReplaceAsync(BookKeys.Naming, """{"format":2,"naming":"Exact","mixed":false,"level":"0.4.0","raising":"0.5.0"}""");

        await using var book = await OpenAsync();

        Assert.Equal(LevelTests.PreviousRecord, await _stores.RecordAsync(BookKeys.Naming));
    }

    [Fact]
    public async Task Book_that_has_not_migrated_cannot_be_finalized()
    {
        await WriteOldAsync();
        await using var stored = await _stores.Builder().Setup.OpenStoresAsync(default);

        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => new LevelRaise(stored, Scheduler.ThreadPool, _stores.Time).RunAsync(default).AsTask());

        Assert.Contains("Start the upgraded application first", refused.Message, StringComparison.Ordinal);
        Assert.Equal(OldRecord, await _stores.RecordAsync(BookKeys.Naming));
    }

    [Fact]
    public async Task Book_that_the_tool_has_raised_keeps_its_former_level_until_an_application_opens_it()
    {
        await WriteOldAsync();
        await SideEffectRecord.TurnOffAsync(_stores, BookNaming.Exact, BookLevels.V04, default);
        Assert.Equal(LevelTests.PreviousRecord, await _stores.RecordAsync(BookKeys.Naming));
        Assert.Equal(PendingRecord, await _stores.RecordAsync("features/migration"));

        foreach (var found in new[] { BookLevels.V04, BookLevels.V06 })
        {
            await using var book = await OpenAsync();
            Assert.Equal(found, book.Storage.Value!.FoundLevel);
        }
    }

    private async Task WriteOldAsync()
    {
        await using (var book = await _stores.OpenAsync())
            await LevelBook.WriteAsync(book);
        await OldLevels.LowerAsync(_stores, BookLevels.V04);
    }

    /// <summary>Opens the book without waiting for the pause between the two writes of its level.</summary>
    private async Task<Book> OpenAsync()
    {
        var opening = _stores.Builder().Configure(options => options.OwnershipTimeout = TimeSpan.FromDays(1))
            .OpenAsync(time: _stores.Time, logging: _stores.Log).AsTask();
        await _stores.PassTimeUntilAsync(
            async () => opening.IsCompleted || (await StoredLevel.ReadAsync(_stores, default)).Level >= BookLevels.V06, "the raise ends");
        return await opening;
    }
}
