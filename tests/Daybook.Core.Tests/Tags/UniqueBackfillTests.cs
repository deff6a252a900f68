using System.Text;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Checks;
using static Daybook.Core.Tests.Tags.UniqueReleaseTests;

namespace Daybook.Core.Tests.Tags;

/// <summary>When a backfill of unique values runs, what it reads, and where it continues.</summary>
public sealed class UniqueBackfillTests
{
    [Fact]
    public void Changed_property_is_checked_with_few_requests() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Exact>(watched, 3000, i => $"name{i}");
        await watched.AgeAsync(Release<Exact>);

        await OpenAsync<Lower>(watched);

        Assert.Contains("Information: Unique values were checked: 0 newly protected, 0 conflicts", watched.Log.Lines);
        Assert.InRange(watched.Requests, 1, 3000 / 10);
    });

    [Fact]
    public void Value_of_a_new_property_cannot_be_taken_until_the_backfill_ends() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Plain>(watched, 3000, i => $"name{i}");
        await watched.AgeAsync(Release<Plain>);
        watched.Reading = token => watched.PassAsync(10, token);

        for (var start = 0; start < 2; start++)
        {
            await watched.OpenAsync(Release<Exact>);
            var early = await Assert.ThrowsAsync<DaybookException>(async () => await NameAsync(watched, 5000, "name2999"));
            Assert.Equal(ErrorCode.Unavailable, early.Code);
            Assert.Contains("[Unique] property 'Login'", early.Message, StringComparison.Ordinal);
            Assert.IsType<Outcome.Accepted>(await NameAsync(watched, 6000 + start, null));
        }
        watched.Reading = _ => Task.CompletedTask;
        await watched.PassAsync(60);

        Assert.IsType<Outcome.Rejected>(await NameAsync(watched, 5000, "name2999"));
        Assert.IsType<Outcome.Accepted>(await NameAsync(watched, 5000, "new"));
    });

    [Fact]
    public void Backfill_after_a_restore_holds_no_command_back() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Exact>(watched, 3000, i => $"name{i}");
        await watched.AgeAsync(Release<Exact>);
        await CheckRecords.Unique.ChangeAsync(watched.Records, _ => null, default);
        watched.Reading = token => watched.PassAsync(10, token);

        await watched.OpenAsync(Release<Exact>);

        Assert.IsType<Outcome.Accepted>(await NameAsync(watched, 5000, "new"));
        Assert.NotNull((await StoredAsync(watched)).Categories!["user"].Next);
    });

    [Fact]
    public void Few_aggregates_in_a_long_journal_are_read_one_by_one() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Plain>(watched, 4, i => $"name{i}");
        await watched.AgeAsync(Release<Plain>);

        await OpenAsync<Exact>(watched);

        Assert.Contains("Information: Unique values were checked: 4 newly protected, 0 conflicts", watched.Log.Lines);
    });

    [Fact]
    public void Interrupted_backfill_records_its_place_and_the_next_start_completes_it() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Plain>(watched, 4000, i => $"name{i}");
        await watched.OpenAsync(builder => Release<Exact>(builder, isChecked: false));
        using var stopping = new CancellationTokenSource();
        var running = new UniqueCheck(watched.Book.Checked, watched.Log).RunAsync(stopping.Token);
        while (await watched.Records.ReadAsync(BookKeys.UniqueCheck) is null
            || (await StoredAsync(watched)).Categories!["user"].Next is { Partition: 0 })
            await watched.Scheduler.YieldAsync();
        stopping.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal("", (await StoredAsync(watched)).Build);

        await OpenAsync<Exact>(watched);

        Assert.Null((await StoredAsync(watched)).Categories!["user"].Next);
        Assert.Equal(0, (await watched.Book.Admin.BackfillUniqueValuesAsync()).Claimed);
    });

    [Fact]
    public void Aggregates_before_the_recorded_place_are_not_visited() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Plain>(watched, 100, i => $"name{i}");
        await watched.OpenAsync(builder => Release<Exact>(builder, isChecked: false));
        var (record, place) = (new BackfillRecord(watched.Records, watched.Book.Model), new BackfillPlace(1, "user/00050"));
        var begun = (await record.BeginAsync(Guid.NewGuid, default))["user"];
        await record.SaveAsync("user", begun.Run, begun with { Next = place }, default);
        var rest = Enumerable.Range(51, 49).Count(i => new PartitionMap(2).Of(StreamId.For("user", $"{i:D5}")).Value == 1);

        await OpenAsync<Exact>(watched);

        Assert.Contains($"Information: Unique values were checked: {rest} newly protected, 0 conflicts", watched.Log.Lines);
    });

    [Fact]
    public void Listing_by_name_reads_the_index_once_and_skips_what_is_done() => WatchedBook.Run(async watched =>
    {
        watched.CountsSideLedgers = true;
        await NameAsync<Plain>(watched, 8000, i => $"name{i}");
        await watched.Book.OwnerOf(default).Heads.FlushAsync();
        await watched.PassAsync(60); // the merges end
        var partitions = watched.Book.Checked.Partitions;

        var (all, whole) = await ListAsync(BackfillPlace.Start);
        var (rest, resumed) = await ListAsync(all[^11].Reached);

        Assert.Equal(all[^10..], rest);
        Assert.InRange(resumed, 1, whole / 2);

        async Task<(List<ListedStream> Streams, long Entries)> ListAsync(BackfillPlace start)
        {
            var before = watched.Entries;
            return (await BackfillListing.ReadAsync(partitions, "user", start, default).ToListAsync(),
                watched.Entries - before);
        }
    });

    [Theory]
    [InlineData(1000, true)]
    [InlineData(16, true)]
    [InlineData(16, false)]
    public void Each_reported_place_covers_only_what_is_done(int slice, bool isCreatedInOrder) => WatchedBook.Run(async watched =>
    {
        await watched.OpenAsync(Release<Plain>);
        for (var i = 0; i < 200; i++)
            await NameAsync(watched, isCreatedInOrder ? i : i * 37 % 200, $"name{i}");
        await watched.OpenAsync(builder => Release<Exact>(builder, isChecked: false));
        var (book, places) = (watched.Book.Checked, new List<BackfillPlace>());
        var aggregate = book.Models.Now.Aggregates.Single();
        ClaimBackfill NewRun() => new(book, book.Models.Now, aggregate, new(10)) { SliceStreams = slice, StepStreams = 8 };

        var (first, second) = (NewRun(), NewRun());
        await Assert.ThrowsAsync<IOException>(() => first.RunAsync(BackfillPlace.Start, StopAtFifth, default));
        await second.RunAsync(places[^1], _ => Task.CompletedTask, default);

        Assert.Equal((40, 160), (first.Claimed, second.Claimed));
        Assert.True(places[^1].After.Length > 0 || (slice < 200 && !isCreatedInOrder));

        Task StopAtFifth(BackfillPlace place)
        {
            places.Add(place);
            return places.Count < 5 ? Task.CompletedTask : throw new IOException();
        }
    });

    [Fact]
    public void Start_reads_only_the_aggregates_that_had_conflicts() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Plain>(watched, 1000, i => $"name{Math.Max(i, 1)}");
        await OpenAsync<Exact>(watched);
        await watched.AgeAsync(Release<Exact>);

        await OpenAsync<Exact>(watched);
        Assert.InRange(watched.Entries, 1, 10);
        Assert.Contains("have 1 conflicts", $"{watched.Book.Findings.Describe()["unique values"]}", StringComparison.Ordinal);

        await NameAsync(watched, 0, "other");
        await OpenAsync<Exact>(watched);
        Assert.Empty(watched.Book.Findings.Describe());
        Assert.IsType<Outcome.Rejected>(await NameAsync(watched, 5, "name1"));
    });

    [Fact]
    public void Conflicts_that_do_not_fit_the_record_are_counted_and_found_again() => WatchedBook.Run(async watched =>
    {
        await NameAsync<Plain>(watched, 700, _ => "");
        await OpenAsync<Exact>(watched);
        await OpenAsync<Exact>(watched);
        Assert.Contains("have 700 conflicts", $"{watched.Book.Findings.Describe()["unique values"]}", StringComparison.Ordinal);

        await WatchedBook.AcceptAsync(699, i => NameAsync(watched, i, $"name{i}"));
        await OpenAsync<Exact>(watched);

        Assert.Contains("have 1 conflicts", $"{watched.Book.Findings.Describe()["unique values"]}", StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Record_of_the_previous_release_counts_for_its_own_build(bool isSameBuild) => WatchedBook.Run(async watched =>
    {
        await NameAsync<Exact>(watched, 3, i => $"name{i}");
        var build = isSameBuild ? UniqueCode.BuildOf(watched.Book.Model) : "other";
        var earlier = Encoding.UTF8.GetBytes($$"""{"format":1,"build":"{{build}}"}""");
        await CheckRecords.Unique.ChangeAsync(watched.Records, _ => earlier, default);

        await OpenAsync<Exact>(watched);

        Assert.Equal(!isSameBuild, watched.Log.Lines.Any(line => line.Contains("Unique values were checked", StringComparison.Ordinal)));
        Assert.Equal(UniqueCode.BuildOf(watched.Book.Model), (await StoredAsync(watched)).Build);
    });

    [Fact]
    public void Progress_is_not_recorded_after_another_release_has_run() => WatchedBook.Run(async watched =>
    {
        await watched.OpenAsync(builder => Release<Exact>(builder, isChecked: false));
        var record = new BackfillRecord(watched.Records, watched.Book.Model);
        var outdated = (await record.BeginAsync(Guid.NewGuid, default))["user"];
        await CheckRecords.Unique.ChangeAsync(watched.Records, _ => null, default);
        await record.BeginAsync(Guid.NewGuid, default);

        await record.SaveAsync("user", outdated.Run, outdated with { Next = null }, default);

        Assert.Equal(BackfillPlace.Start, (await StoredAsync(watched)).Categories!["user"].Next);
    });

    private static void Release<TState>(DaybookBuilder builder)
        where TState : class => Release<TState>(builder, isChecked: true);

    private static void Release<TState>(DaybookBuilder builder, bool isChecked)
        where TState : class => builder.AddAggregate<TState>().Setup.UseSeams(_ => new BookSeams { IsChecked = isChecked });

    private static async Task OpenAsync<TState>(WatchedBook watched)
        where TState : class
    {
        await watched.OpenAsync(Release<TState>);
        await watched.PassAsync(60);
    }

    private static async Task NameAsync<TState>(WatchedBook watched, int users, Func<int, string> name)
        where TState : class
    {
        await watched.OpenAsync(Release<TState>);
        await WatchedBook.AcceptAsync(users, i => NameAsync(watched, i, name(i)));
    }

    private static ValueTask<Outcome> NameAsync(WatchedBook watched, int user, string? name) => watched.Book.Streams.AppendAsync(
        StreamId.For("user", $"{user:D5}"), ExpectedVersion.Any,
        new[] { new EventData("users.named.v1", JsonSerializer.SerializeToUtf8Bytes(new { name })) }, watched.NewId());

    private static async Task<BackfilledBuild> StoredAsync(WatchedBook watched) =>
        CheckRecords.Parse(await watched.Records.ReadAsync(BookKeys.UniqueCheck), BackfillJson.Default.BackfilledBuild)!;
}
