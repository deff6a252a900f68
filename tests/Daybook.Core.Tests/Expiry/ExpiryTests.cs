using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Journals;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Core.Tests.Expiry;

/// <summary>Events that expire by the policy of their category, and all that must stay.</summary>
[Slow]
public sealed class ExpiryTests : IAsyncLifetime
{
    private readonly MeteredBook _book = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _book.DisposeAsync().AsTask();

    [Fact]
    public async Task K8_old_events_of_one_category_go_and_nothing_else_does_also_after_a_restart()
    {
        await _book.OpenAsync();
        await _book.FillAsync();
        await _book.RollAsync();
        await _book.ExpireAsync();
        Assert.Equal(200, await _book.CountAsync("meter/m1"));
        var before = await _book.BytesAsync();
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        Assert.InRange(await _book.BytesAsync(), before * 0.4, before * 0.65);
        Assert.Equal(0, await _book.CountAsync("meter/m1"));
        await _book.ExpectAllAsync();
        await _book.OpenAsync();
        await _book.FillAsync(10);
        await _book.ExpectAllAsync();
        Assert.Equal(20, await _book.CountAsync("meter/m1"));
    }

    [Fact, Soak]
    public async Task Events_of_a_partition_with_few_of_them_expire_too()
    {
        await _book.OpenAsync();
        await _book.FillAsync(2);
        for (var day = 1; day <= 29; day++)
            await PassDayAsync();
        Assert.Equal(4, await _book.CountAsync("meter/m1"));
        await Wait.UntilAsync(
            async () =>
            {
                await PassDayAsync();
                return await _book.CountAsync("meter/m1") == 0;
            },
            "the events have expired");
        await _book.ExpectAllAsync();
        Assert.InRange(await _book.Ledgers.ListAsync().CountAsync(), 2, 8); // an empty ledger is not closed

        async Task PassDayAsync()
        {
            _book.Time.Advance(TimeSpan.FromDays(1));
            await _book.ExpireAsync();
        }
    }

    [Fact]
    public async Task K9_background_deletes_expired_events_by_itself_and_rests_in_between()
    {
        _book.Every = TimeSpan.FromMinutes(1);
        await _book.OpenAsync();
        await _book.FillAsync(40);
        await _book.RollAsync();
        _book.Time.Advance(TimeSpan.FromDays(31));
        await Wait.UntilAsync(
            async () =>
            {
                _book.Time.Advance(TimeSpan.FromMinutes(1)); // a rest is no longer
                return await _book.CountAsync("meter/m1") == 0;
            },
            "the events have expired");
        await _book.ExpectAllAsync();
    }

    [Fact]
    public async Task Last_events_of_each_aggregate_stay_where_their_number_counts()
    {
        _book.Policies = r => r.Category<Meter>(Retention.Last(30)).Category<Bill>(Retention.Forever);
        await _book.OpenAsync();
        await _book.FillAsync();
        await _book.RollAsync();
        await _book.ExpireAsync();
        Assert.InRange(await _book.CountAsync("meter/m1"), 30, 40); // events of one record go together
        await _book.ExpectAllAsync();
        await _book.FillAsync(40);
        await _book.RollAsync();
        await _book.ExpireAsync();
        Assert.InRange(await _book.CountAsync("meter/m1"), 30, 40);
        await _book.ExpectAllAsync();
    }

    [Fact, Soak]
    public async Task J6_all_records_still_give_the_state_that_a_recovery_point_gives()
    {
        await _book.OpenAsync();
        await _book.FillAsync();
        await _book.RollAsync();
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        await _book.CloseAsync();
        foreach (var key in await _book.Coordinator.ListAsync("journals"))
        {
            var record = (await _book.Coordinator.ReadAsync(key))!;
            var manifest = JournalManifest.Parse(key, record.Value.Span);
            Assert.NotNull(manifest.RecoveryPoint);
            Assert.Equal((7, default), (manifest.Format, manifest.Start));
            await _book.Coordinator.UpdateAsync(key,
                (manifest with { RecoveryPoint = null, Truncated = [manifest.RecoveryPoint.Ledger] }).ToBytes(), record.Version);
        }
        await _book.OpenAsync();
        await _book.ExpectAllAsync();
        await _book.FillAsync(3);
        await _book.ExpectAllAsync();
    }

    [Fact]
    public async Task J1_readers_of_all_events_pass_over_what_has_expired_and_see_everything_else()
    {
        await _book.OpenAsync();
        await _book.FillAsync(50);
        await _book.RollAsync();
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        await _book.FillAsync(5);
        var seen = new Dictionary<string, int>();
        await foreach (var recorded in _book.Book.StoredEventsAsync())
            seen[recorded.Type] = seen.GetValueOrDefault(recorded.Type) + 1;
        Assert.Equal((MeteredBook.Each * 2 * 55, MeteredBook.Each * 2 * 5), (seen["test.billed"], seen["test.measured"]));
    }

    [Fact]
    public async Task K6_reader_in_the_middle_of_a_ledger_reads_on_when_that_is_replaced()
    {
        await _book.OpenAsync();
        await _book.FillAsync();
        await _book.RollAsync();
        var journal = new JournalReader(_book.Ledgers, "journals/0", await ManifestAsync());
        await using var cursor = new JournalCursor(journal, default);
        var end = journal.Manifest.Ledgers[^1].First;
        Assert.NotNull(await cursor.ReadAsync(end, default));
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        await Assert.ThrowsAsync<DaybookException>(async () => await _book.Ledgers.OpenAsync(journal.Manifest.Ledgers[0].Id));
        journal.Manifest = await ManifestAsync(); // an owner knows it before the old ledger is deleted
        while (await cursor.ReadAsync(end, default) is not null)
            continue;
        Assert.Equal(end, cursor.Next);
        Assert.All(journal.Manifest.Ledgers, ledger => Assert.Equal(ledger != journal.Manifest.Ledgers[^1], ledger.Rewritten is not null));
    }

    [Fact, Soak]
    public async Task K6_feed_of_another_process_reads_on_when_ledgers_are_replaced()
    {
        await _book.OpenAsync();
        await _book.FillAsync();
        await _book.RollAsync();
        await using var standby = _book.Builder().Start();
        var feeds = new List<(IEventFeed Feed, JournalOffset Next)>();
        foreach (var partition in _book.Book.Partitions)
        {
            var feed = await standby.OpenFeedAsync(partition.Partition);
            feeds.Add((feed, (await feed.ReadAsync(default, 10)).Next));
        }
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        foreach (var (feed, first) in feeds)
        {
            var bills = 0;
            for (var next = first; next < _book.Book.Partitions[feed.Partition.Value].Head;)
            {
                var batch = await feed.ReadAsync(next, 100);
                bills += batch.Events.Count(recorded => recorded.Type == "test.billed");
                next = batch.Next;
            }
            Assert.InRange(bills, 200, MeteredBook.Each * 200);
        }
    }

    [Fact, Soak]
    public async Task K8_power_cut_at_any_step_leaves_a_book_that_has_lost_nothing()
    {
        await _book.OpenAsync();
        await _book.FillAsync(40);
        await _book.RollAsync();
        _book.Time.Advance(TimeSpan.FromDays(31));
        for (var step = 1; ; step++)
        {
            var power = new PowerCut();
            await _book.OpenAsync(power.Over(_book.Ledgers), power.Over(_book.Coordinator));
            power.At = step;
            try
            {
                await _book.ExpireAsync();
            }
            catch (DaybookException)
            {
                Assert.True(power.HasHappened);
            }
            var isWhole = !power.HasHappened;
            await _book.OpenAsync();
            await _book.ExpectAllAsync();
            if (!isWhole)
                continue;
            Assert.InRange(step, 5, 1000);
            Assert.Equal(0, await _book.CountAsync("meter/m1"));
            return;
        }
    }

    [Fact, Soak]
    public async Task K8_ledger_that_the_manifest_may_name_is_not_deleted()
    {
        var records = new InterruptedCoordinator(_book.Coordinator);
        await _book.OpenAsync();
        await _book.FillAsync();
        await _book.OpenAsync(coordinator: records);
        _book.Time.Advance(TimeSpan.FromDays(31));
        var lost = new DaybookException(ErrorCode.StoreFailed, "The coordinator is away.");
        records.BeforeRead = () => Task.FromException(lost);
        records.AfterUpdate = _ => Task.FromException(new InDoubtException(ErrorCode.StoreFailed, "The answer was lost."));
        await _book.ExpireAsync();
        await _book.OpenAsync();
        await _book.ExpectAllAsync();
    }

    [Fact, Soak]
    public async Task K8_manifests_that_were_lost_are_put_together_from_rewritten_ledgers_too()
    {
        _book.RecoveryPointEvery = int.MaxValue; // a closed book may still delete one that it had begun
        await _book.OpenAsync();
        await _book.FillAsync();
        await _book.RollAsync();
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        await _book.CloseAsync();
        foreach (var key in await _book.Coordinator.ListAsync("journals"))
            await _book.Coordinator.DeleteAsync(key, (await _book.Coordinator.ReadAsync(key))!.Version);
        await Assert.ThrowsAsync<DaybookException>(() => _book.OpenAsync());
        var report = new List<string>();
        Assert.True(await new ManifestRepair(_book.Ledgers, _book.Coordinator, report.Add).RunAsync(apply: true, default),
            string.Join('\n', report));
        Assert.Contains("Nothing would be lost.", report);
        await _book.OpenAsync();
        await _book.ExpectAllAsync();
    }

    /// <summary>As after a repair or a restore, when nothing was written behind the last ledger that lost events.</summary>
    [Fact]
    public async Task J3_journal_that_ends_in_a_rewritten_ledger_is_taken_over()
    {
        await _book.OpenAsync();
        await _book.FillAsync(rounds: 5);
        await _book.CloseAsync();
        foreach (var key in await _book.Coordinator.ListAsync("journals"))
        {
            var record = (await _book.Coordinator.ReadAsync(key))!;
            var manifest = JournalManifest.Parse(key, record.Value.Span);
            var old = await _book.Ledgers.OpenAsync(manifest.Ledgers[^1].Id);
            await using var rewritten = await _book.Ledgers.CreateAsync(old.Metadata);
            await foreach (var entry in old.ReadAsync(new EntryId(0), old.LastAddConfirmed))
                await rewritten.AppendAsync(entry.Data);
            await rewritten.CloseAsync();
            var edit = new ManifestRecord(_book.Coordinator, key).Edit(manifest.Epoch, record.Version, default);
            manifest = await edit.RewriteAsync(manifest, manifest.Ledgers[^1], rewritten.Id);
            await _book.Coordinator.UpdateAsync(key, manifest.ToBytes(), record.Version);
            await _book.Ledgers.DeleteAsync(old.Id);
        }
        await _book.OpenAsync();
        await _book.ExpectAllAsync();
    }

    [Fact]
    public async Task State_that_cannot_be_written_keeps_its_events()
    {
        _book.Policies = r => r.Category<Meter>(Retention.For(TimeSpan.FromDays(30)));
        await _book.OpenAsync();
        await _book.FillAsync(40);
        await _book.RollAsync();
        await _book.BreakAsync("m1");
        _book.Time.Advance(TimeSpan.FromDays(31));
        await _book.ExpireAsync();
        Assert.Equal((81, 0), (await _book.CountAsync("meter/m1"), await _book.CountAsync("meter/m2")));
    }

    [Fact]
    public void J10_bad_policies_are_refused_with_a_reason()
    {
        Assert.Contains("more than zero", Refusal(() => Retention.For(TimeSpan.Zero)), StringComparison.Ordinal);
        Assert.Contains("at least 1", Refusal(() => Retention.Last(0)), StringComparison.Ordinal);
        var book = _book.Builder();
        Assert.Contains("both for 30.00:00:00 and the last 5", Refusal(() => book.WithRetention(r => r.Category<Meter>(Retention.Last(5)))),
            StringComparison.Ordinal);
        book.WithRetention(r => r.Category<Wallet>(Retention.Last(5)));
        Assert.Contains($"'{typeof(Wallet)}', which is no aggregate of this book", Refusal(() => book.Start()), StringComparison.Ordinal);
        var personal = new DaybookBuilder().UseMemory().AddAggregate<Guest>().WithRetention(r => r.Category<Guest>(Retention.Last(5)));
        Assert.Contains("they hold personal data", Refusal(() => personal.Start()), StringComparison.Ordinal);
    }

    [EventType("test.arrived")]
    internal sealed record Arrived([PersonalData] string? Name);

    internal sealed record Guest(string? Name)
    {
        public static Guest Create(Arrived e) => new(e.Name);
    }

    private async Task<JournalManifest> ManifestAsync() =>
        JournalManifest.Parse("journals/0", (await _book.Coordinator.ReadAsync("journals/0"))!.Value.Span);

    private static string Refusal(Func<object> act)
    {
        var refused = Assert.Throws<DaybookException>(act);
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        return refused.Message;
    }
}
