using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Servers;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>What a book writes at each level, and who may open it. Books hold the records that these tests spell out.</summary>
public sealed class LevelTests
{
    public const string PreviousRecord = """{"format":2,"naming":"Exact","mixed":false,"level":"0.6.0"}""";
    public const string NewRecord = """{"format":2,"naming":"Exact","mixed":false,"level":"0.7.0"}""";

    private const string FutureRecord = """{"format":2,"naming":"Exact","mixed":false,"level":"0.9.0"}""";

    [Fact]
    public async Task New_book_starts_at_the_newest_level()
    {
        var stores = new LevelBook();
        await using var book = await stores.OpenAsync();
        await LevelBook.WriteAsync(book);

        var status = await book.Admin.GetUpgradeStatusAsync();
        Assert.Equal(("0.7.0", true, 0), ($"{status.Level}", status.IsFinalized, status.PendingSteps.Count));
        Assert.Equal(NewRecord, await stores.RecordAsync(BookKeys.Naming));
        Assert.StartsWith("""{"format":7,"level":"0.7.0","epoch":""", await stores.RecordAsync("journals/1"), StringComparison.Ordinal);
        Assert.Equal([10], await stores.FormatsAsync());
        Assert.DoesNotContain(stores.Log.Lines, line => line.Contains("level", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Book_of_the_previous_level_gets_nothing_that_the_previous_release_cannot_read()
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        for (var start = 0; start < 2; start++)
        {
            await using var book = await stores.OpenAsync();
            await LevelBook.WriteAsync(book);
            Assert.False((await book.Admin.GetUpgradeStatusAsync()).IsFinalized);
        }

        Assert.Equal(PreviousRecord, await stores.RecordAsync(BookKeys.Naming));
        Assert.StartsWith("""{"format":7,"level":"0.6.0","epoch":""", await stores.RecordAsync("journals/1"), StringComparison.Ordinal);
        Assert.Equal([10], await stores.FormatsAsync());
    }

    [Fact]
    public async Task Book_that_stays_at_the_previous_level_is_logged_at_its_start_and_as_a_warning_after_a_day()
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        await using var book = await stores.OpenAsync();
        await Wait.UntilAsync(() => Mentions("Information"), "the level is logged");
        Assert.False(Mentions("Warning"));

        await Wait.UntilAsync(
            () =>
            {
                stores.Time.Skip(TimeSpan.FromHours(5));
                return Mentions("Warning");
            },
            "the level is logged again");

        bool Mentions(string severity) => stores.Log.Lines.Any(line =>
            line.StartsWith(severity, StringComparison.Ordinal) && line.Contains("at level 0.6.0", StringComparison.Ordinal)
            && line.Contains("daybook upgrade finalize", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(FutureRecord)]
    [InlineData("""{"format":2,"naming":"Exact","mixed":false,"level":"0.6.0","raising":"0.9.0"}""")]
    public async Task Book_of_a_later_level_is_refused_with_the_release_that_it_needs(string record)
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        await stores.ReplaceAsync(BookKeys.Naming, record);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => stores.OpenAsync().AsTask());

        Assert.Equal(ErrorCode.NewerFormat, refused.Code);
        Assert.Contains("Run Daybook 0.9.0 or later", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Standby_that_has_missed_a_raise_beyond_its_release_gives_the_lease_up()
    {
        var stores = new LevelBook();
        var owner = await stores.OpenAsync();
        await using var standby = stores.Start();
        await standby.Beginning.StandingBy;
        var manifest = await stores.RecordAsync("journals/0");
        await stores.ReplaceAsync(BookKeys.Naming, FutureRecord);

        await owner.DisposeAsync();

        Assert.Equal(ErrorCode.NewerFormat, (await Assert.ThrowsAsync<DaybookException>(() => standby.ReadyAsync().AsTask())).Code);
        await using var newer = await stores.AcquireAsync("partitions/0").AsTask().WaitAsync(Wait.Limit);
        Assert.Equal(manifest, await stores.RecordAsync("journals/0"));
    }

    [Fact]
    public async Task Book_that_has_lost_its_record_gets_the_level_of_its_journals()
    {
        foreach (var (stores, record) in new[] { (new LevelBook(), NewRecord), (await LevelBook.AtPreviousLevelAsync(), PreviousRecord) })
        {
            await (await stores.OpenAsync()).DisposeAsync();
            await stores.DeleteAsync(BookKeys.Naming, (await stores.ReadAsync(BookKeys.Naming))!.Version);

            await using var book = await stores.OpenAsync();

            Assert.Equal(record, await stores.RecordAsync(BookKeys.Naming));
        }
    }

    [Theory]
    [InlineData("process 7 on db-1", "process 7 on db-1", "0.2.0")]
    [InlineData("process 7 on db-1, up to level 0.3.0", "process 7 on db-1", "0.3.0")]
    [InlineData("process 7 on db-1, up to level soon", "process 7 on db-1, up to level soon", "0.2.0")]
    public void Process_that_registers_no_level_counts_as_0_2_0(string label, string name, string level) =>
        Assert.Equal(new RunningProcess(name, new Version(level)), RunningProcess.Parse(label));
}
