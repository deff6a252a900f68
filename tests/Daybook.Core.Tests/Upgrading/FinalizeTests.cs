using Daybook.Core.Log;
using Daybook.Core.Tests.Journals;
using Daybook.Servers;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>Raising the level of a running book.</summary>
public sealed class FinalizeTests
{
    private const string RaisingRecord = """{"format":2,"naming":"Exact","mixed":false,"level":"0.6.0","raising":"0.7.0"}""";

    [Fact]
    public async Task Standby_finalizes_and_the_owner_raises_its_journals_without_a_takeover()
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        await using var owner = await stores.OpenAsync();
        await using var standby = stores.Start();
        await LevelBook.WriteAsync(owner);
        var epochs = owner.Partitions.Select(partition => partition.Epoch).ToList();

        await stores.FinalizeAsync(standby);
        await stores.UpgradedAsync(owner);

        await LevelBook.WriteAsync(owner);
        Assert.Equal(epochs, owner.Partitions.Select(partition => partition.Epoch));
        Assert.Equal(LevelTests.NewRecord, await stores.RecordAsync(BookKeys.Naming));
        await Wait.UntilAsync(
            () => stores.Log.Lines.Any(line => line.Contains("Partition 1 has finished the upgrade step", StringComparison.Ordinal)),
            "the end of the step is logged");
    }

    [Fact]
    public async Task Finalizing_is_refused_while_an_older_process_runs_and_changes_nothing()
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        await using var book = await stores.OpenAsync();
        var before = await stores.ReadAsync(BookKeys.Naming);
        stores.Others = () => [LevelBook.Older];

        var refused = await Assert.ThrowsAsync<DaybookException>(() => stores.FinalizeAsync(book));

        Assert.Contains("process 7 on old-host", refused.Message, StringComparison.Ordinal);
        Assert.Equal(["process 7 on old-host"], (await book.Admin.GetUpgradeStatusAsync()).OlderProcesses);
        Assert.Same(before, await stores.ReadAsync(BookKeys.Naming));
    }

    [Fact]
    public async Task Older_process_that_joins_during_a_finalization_stops_it_and_the_way_back_stays_open()
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        await using var book = await stores.OpenAsync();
        var written = new List<string>();
        stores.Updating = (_, value) =>
        {
            lock (written)
                written.Add(value);
            stores.Others = () => [LevelBook.Older];
        };

        await Assert.ThrowsAsync<DaybookException>(() => stores.FinalizeAsync(book));

        lock (written)
            Assert.Equal([RaisingRecord, LevelTests.PreviousRecord], written.Distinct());
        Assert.Equal(LevelTests.PreviousRecord, await stores.RecordAsync(BookKeys.Naming));
    }

    [Theory]
    [InlineData(false, LevelTests.NewRecord)]
    [InlineData(true, LevelTests.PreviousRecord)]
    public async Task Interrupted_finalization_is_completed_or_undone_by_the_next_process(bool olderRuns, string expected)
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        await stores.ReplaceAsync(BookKeys.Naming, RaisingRecord);
        stores.Others = () => olderRuns ? [LevelBook.Older] : [];

        await using var book = await stores.OpenAsync();

        await stores.PassTimeUntilAsync(async () => !(await book.Admin.GetUpgradeStatusAsync()).IsFinalizing, "the finalization ends");
        Assert.Equal(expected, await stores.RecordAsync(BookKeys.Naming));
    }

    /// <summary>There are four writes: two of the level's record, and one of each manifest. Each can fail before or after.</summary>
    [Fact]
    public async Task Failure_at_any_write_loses_nothing_and_the_upgrade_still_ends()
    {
        for (var failing = 1; failing <= 8; failing++)
        {
            var (stores, calls) = (await LevelBook.AtPreviousLevelAsync(), 0);
            await using (var first = await stores.OpenAsync())
            {
                await LevelBook.WriteAsync(first);
                stores.Updating = (_, _) =>
                {
                    if (Interlocked.Increment(ref calls) == failing)
                        throw new IOException("The coordinator has failed.");
                };
                await Record.ExceptionAsync(() => stores.FinalizeAsync(first));
                await stores.PassTimeUntilAsync(() => Task.FromResult(Volatile.Read(ref calls) >= failing), "the write fails");
            }

            await using var book = await stores.OpenAsync();
            await stores.FinalizeAsync(book);
            await stores.UpgradedAsync(book);
            Assert.Equal(2, await book.Streams.ReadAllAsync().CountAsync());
        }
    }

    [Fact]
    public async Task Option_finalizes_once_no_older_process_has_run_for_its_time()
    {
        var (stores, looks, olderRuns) = (await LevelBook.AtPreviousLevelAsync(), 0, false);
        stores.Others = () =>
        {
            var others = Volatile.Read(ref olderRuns) ? [LevelBook.Older] : Array.Empty<Coordination.RunningProcess>();
            Interlocked.Increment(ref looks);
            return others;
        };
        await using var book = await stores.OpenAsync(finalizeAfter: TimeSpan.FromHours(1));

        foreach (var (minutes, isOlderRunning) in new[] { (0, false), (50, true), (120, true), (0, false), (50, false) })
        {
            Volatile.Write(ref olderRuns, isOlderRunning);
            await LookedAsync();
            stores.Time.Skip(TimeSpan.FromMinutes(minutes));
            await LookedAsync();
            Assert.Equal(LevelTests.PreviousRecord, await stores.RecordAsync(BookKeys.Naming));
        }
        stores.Time.Skip(TimeSpan.FromMinutes(10));

        await stores.UpgradedAsync(book);

        Task LookedAsync()
        {
            var next = Volatile.Read(ref looks) + 2;
            return stores.PassTimeUntilAsync(() => Task.FromResult(Volatile.Read(ref looks) >= next), "the book looks for processes");
        }
    }

    [Fact]
    public async Task Coordinator_that_cannot_list_processes_is_finalized_only_on_request()
    {
        var stores = await LevelBook.AtPreviousLevelAsync();
        await using var book = await stores.Builder(TimeSpan.Zero, new InterruptedCoordinator(stores))
            .OpenAsync(time: stores.Time, logging: stores.Log);
        await Wait.UntilAsync(
            () => stores.Log.Lines.Any(line => line.Contains("cannot list its processes", StringComparison.Ordinal)), "it is logged");
        Assert.True(await book.Admin.GetUpgradeStatusAsync() is { IsFinalized: false, OlderProcesses: null });

        await stores.FinalizeAsync(book);

        await stores.UpgradedAsync(book);
    }
}
