using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>A retry finds its first outcome for the whole retention, however many commands came in between.</summary>
public sealed class CommandRetentionTests : IAsyncLifetime
{
    private readonly BusyBook _busy = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Theory, InlineData(false, 1 << 20), InlineData(false, 0), InlineData(true, 0)]
    public async Task J5_retry_has_its_first_outcome_across_merges_and_restarts(bool isTimeOrdered, long filterBytes)
    {
        Func<CommandId> newId = isTimeOrdered ? () => new(Guid.CreateVersion7(_busy.Time.GetUtcNow())) : Books.NewId;
        _busy.Options = o => o.CommandFilterBytes = filterBytes;
        await _busy.OpenAsync();
        var rounds = isTimeOrdered ? 8 : 5; // runs of time-ordered ids are merged later
        for (var round = 0; round < rounds; round++)
        {
            await _busy.SendSamplesAsync(newId);
            await _busy.PushOutAsync(newId);
            await _busy.ExpectRetriesAsync();
        }
        Assert.Contains(_busy.Runs, run => run.Layout.Count > BusyBook.Window);
        Assert.All(_busy.Owner.Index.Runs.Current.All, open => Assert.Equal(filterBytes > 0, open.Filter is not null));

        await _busy.OpenAsync();
        await _busy.ExpectRetriesAsync();
        Assert.Equal(1500 * rounds, await _busy.Book.AmountOf("busy"));
    }

    [Fact]
    public async Task Another_command_under_an_indexed_id_is_rejected()
    {
        await OpenWithOldSamplesAsync();
        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await _busy.Book.SendAsync(new Change("a", 1), CommandId.From("open", "a")));
        Assert.Equal(ErrorCode.CommandIdReused, error.Code);
    }

    [Fact]
    public async Task Commands_that_wait_for_the_index_keep_their_order_and_have_one_effect()
    {
        _busy.Options = o => o.CommandFilterBytes = 0;
        await OpenWithOldSamplesAsync();
        var ids = Enumerable.Range(0, 50).Select(i => i % 2 == 0 ? Books.NewId() : new(Guid.CreateVersion7())).ToArray();
        var outcomes = await Task.WhenAll(ids.Concat(ids).Select(id => _busy.Book.SendAsync(new Change("b", 1), id).AsTask()));

        Assert.Equal(Enumerable.Range(3, 50), outcomes[..50].Select(outcome => (int)((Outcome.Accepted)outcome).Version.Value));
        Assert.Equal(outcomes[..50], outcomes[50..]);
    }

    [Fact]
    public async Task Ids_are_forgotten_and_their_runs_deleted_after_the_retention_and_not_before()
    {
        await OpenWithOldSamplesAsync();
        var ledgers = _busy.Runs.Select(run => run.Layout.Ledger).ToArray();
        _busy.Time.Pass(TimeSpan.FromHours(23));
        await _busy.SettleAsync();
        await _busy.ExpectRetriesAsync();

        _busy.Time.Pass(TimeSpan.FromHours(2));
        await _busy.SettleAsync();
        Assert.Null(await _busy.Book.OutcomeOfAsync(CommandId.From("open", "a")));
        Assert.Empty(ledgers.Intersect(await _busy.Ledgers.ListAsync().ToListAsync()));
    }

    [Fact]
    public async Task Clock_that_jumps_ahead_or_back_expires_nothing()
    {
        await OpenWithOldSamplesAsync();
        _busy.Time.Jump(TimeSpan.FromDays(400));
        await _busy.SettleAsync();
        _busy.Time.Jump(TimeSpan.FromDays(-800));
        await _busy.SendSamplesAsync();
        await _busy.PushOutAsync();
        _busy.Time.Jump(TimeSpan.FromDays(400));

        await _busy.OpenAsync();
        await _busy.SettleAsync();
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Book_whose_window_covers_the_retention_writes_no_run()
    {
        await _busy.OpenAsync();
        for (var day = 0; day < 6; day++)
        {
            _busy.Time.Pass(TimeSpan.FromHours(25));
            await _busy.TrafficAsync(BusyBook.Window / 4);
            await _busy.SettleAsync();
        }
        Assert.Equal((1, 0), (_busy.Owner.Journal.Manifest.Format, _busy.Owner.Journal.Manifest.Commands!.Runs.Count));
    }

    [Theory, InlineData(BusyBook.Window), InlineData(100_000)]
    public async Task Truncation_does_not_wait_for_the_retention_and_keeps_every_outcome(int laterWindow)
    {
        await _busy.OpenAsync();
        await _busy.SendSamplesAsync();
        await _busy.TruncateAsync();
        await _busy.ExpectRetriesAsync();

        _busy.Options = o => o.CommandWindow = laterWindow;
        await _busy.OpenAsync();
        await _busy.ExpectRetriesAsync();
        var stored = await StoredPartition.ReplayAsync(_busy.Ledgers, _busy.Coordinator, default, default);
        Assert.IsType<Outcome.Accepted>(await stored!.OutcomeOfAsync(CommandId.From("open", "a"), default));
    }

    [Fact]
    public async Task Book_of_an_earlier_release_remembers_what_its_journal_holds()
    {
        await OpenWithOldSamplesAsync();
        await _busy.EditAsync(manifest => manifest with { Format = 1, Commands = null });
        await _busy.OpenAsync();
        await _busy.ExpectRetriesAsync();
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Index_that_lacks_the_start_of_the_journal_gets_it_before_a_retry_or_a_cut(bool wasInterrupted)
    {
        await OpenWithOldSamplesAsync();
        var start = _busy.Runs[0].End;
        await _busy.EditAsync(manifest => manifest with
        {
            Commands = manifest.Commands!.Replace(manifest.Commands.Runs.Take(1)) with { Start = start, IsAdopting = wasInterrupted },
        });
        await _busy.OpenAsync();
        if (!wasInterrupted)
            await _busy.TruncateAsync();
        await _busy.ExpectRetriesAsync();
        Assert.False(_busy.Owner.Journal.Manifest.Commands!.IsAdopting);
    }

    [Fact]
    public async Task Takeover_indexes_what_the_last_owner_had_only_in_memory()
    {
        await OpenWithOldSamplesAsync();
        await _busy.EditAsync(manifest => manifest with { Commands = manifest.Commands!.Before(new JournalOffset(4)) });
        await _busy.OpenAsync();
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Age_of_the_oldest_id_is_that_of_the_window_or_of_the_oldest_run()
    {
        await _busy.OpenAsync();
        _busy.Time.Pass(TimeSpan.FromHours(3));
        await Wait.UntilAsync(() => _busy.Owner.OldestCommand.Age() is not null, "the oldest record was read");
        Assert.Equal(3, Math.Round(_busy.Owner.OldestCommand.Age()!.Value.TotalHours));

        await _busy.PushOutAsync();
        await _busy.OpenAsync();
        Assert.Equal(3, Math.Round(_busy.Owner.OldestCommand.Age()!.Value.TotalHours));
    }

    [Fact]
    public void Id_of_a_message_with_a_time_is_ordered_by_that_time()
    {
        var sentAt = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        Assert.Equal("019b76da-a800-7f0c-a561-2c77e1fd4973", CommandId.From("orders", "m-1", sentAt).ToString());
        Assert.Equal(ErrorCode.InvalidArgument, Assert.Throws<DaybookException>(() => CommandId.From("orders", "m-1", default)).Code);
    }

    private async Task OpenWithOldSamplesAsync()
    {
        await _busy.OpenAsync();
        await _busy.SendSamplesAsync();
        await _busy.PushOutAsync();
    }
}
