using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>Whatever happens to the index, no id is taken for new that was used before.</summary>
public sealed class IndexFailureTests : IAsyncLifetime
{
    private readonly BusyBook _busy = new();

    public async Task InitializeAsync()
    {
        await _busy.OpenAsync();
        await _busy.SendSamplesAsync();
    }

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Fact]
    public async Task Index_that_lags_rejects_new_commands_as_overloaded_and_forgets_none()
    {
        _busy.MaxIndexLag = 100;
        await _busy.OpenAsync();
        await _busy.TrafficAsync(1);
        _busy.Ledgers.ThrowFromReads = _ => new DaybookException(ErrorCode.Unavailable, "The store is down.");
        var error = await Assert.ThrowsAsync<DaybookException>(() => _busy.TrafficAsync(BusyBook.Window + 100));
        Assert.Equal(ErrorCode.Overloaded, error.Code);

        _busy.Ledgers.ThrowFromReads = null;
        await _busy.SettleAsync();
        await _busy.TrafficAsync(1);
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Index_that_cannot_be_read_gives_a_transient_error()
    {
        await _busy.PushOutAsync();
        var (runs, id) = (_busy.Owner.Journal.Manifest.Runs.ToHashSet(), CommandId.From("open", "a"));
        _busy.Ledgers.ThrowFromReads = ledger => runs.Contains(ledger) ? new IOException("The disk is gone.") : null;
        Func<Task>[] requests =
        [
            async () => await _busy.Book.SendAsync(new Open("a", int.MaxValue), id),
            async () => await _busy.Book.SendAsync(new Move("a", "b", 1), id),
            async () => await _busy.Book.OutcomeOfAsync(id),
        ];
        foreach (var request in requests)
            Assert.Equal(ErrorCode.Unavailable, (await Assert.ThrowsAsync<DaybookException>(request)).Code);

        _busy.Ledgers.ThrowFromReads = null;
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Owner_that_stops_answers_the_requests_that_wait_for_the_index()
    {
        await _busy.PushOutAsync();
        var (stuck, id) = (new TaskCompletionSource(), CommandId.From("open", "a"));
        _busy.Ledgers.StuckReads = stuck.Task;
        Task[] waiting =
        [
            _busy.Book.SendAsync(new Open("a", int.MaxValue), id).AsTask(),
            _busy.Book.SendAsync(new Move("a", "b", 1), id).AsTask(),
            _busy.Book.OutcomeOfAsync(id).AsTask(),
        ];
        var owner = _busy.Owner;
        owner.Stop(new DaybookException(ErrorCode.NotOwner, "It moves."));
        foreach (var request in waiting)
            Assert.True((await Assert.ThrowsAsync<DaybookException>(() => request)).IsTransient);

        stuck.SetResult();
        Assert.IsType<Outcome.Accepted>(await _busy.Book.Insist(new Open("a", int.MaxValue), id));
    }

    [Fact]
    public async Task Lost_run_is_built_again_from_the_journal()
    {
        await _busy.PushOutAsync();
        var lost = _busy.Runs[0].Layout.Ledger;
        await _busy.Ledgers.DeleteAsync(lost);
        await Assert.ThrowsAsync<DaybookException>(async () => await _busy.Book.OutcomeOfAsync(CommandId.From("open", "a")));

        await _busy.SettleAsync();
        Assert.DoesNotContain(lost, _busy.Owner.Journal.Manifest.Runs);
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Damaged_old_ledger_is_skipped_by_the_first_index()
    {
        await _busy.PushOutAsync();
        await _busy.PushOutAsync();
        await _busy.Owner.PrepareToLeaveAsync(); // takes a recovery point, so that no replay needs the ledger
        var (damaged, next) = (_busy.Owner.Journal.Manifest.Ledgers[1].Id, _busy.Owner.Journal.Manifest.Ledgers[2].First);
        await _busy.EditAsync(manifest => manifest with { Format = 1, Commands = null });
        _busy.Ledgers.ThrowFromReads = ledger => ledger == damaged ? new DaybookException(ErrorCode.Corrupted, "It is damaged.") : null;

        await _busy.OpenAsync();
        await _busy.ExpectRetriesAsync();
        var index = _busy.Owner.Journal.Manifest.Commands!;
        Assert.Equal((default, false), (index.Start, index.IsAdopting));
        Assert.Contains(index.Runs, run => run.Includes(next));
    }

    [Fact]
    public async Task First_index_waits_for_an_old_ledger_that_cannot_be_reached()
    {
        await _busy.PushOutAsync();
        await _busy.PushOutAsync();
        await _busy.Owner.PrepareToLeaveAsync(); // takes a recovery point, so that no replay needs the ledger
        var offloaded = _busy.Owner.Journal.Manifest.Ledgers[1].Id;
        await _busy.EditAsync(manifest => manifest with { Format = 1, Commands = null });
        _busy.Ledgers.ThrowFromReads = ledger =>
            ledger == offloaded ? new DaybookException(ErrorCode.Unavailable, "The under-store is down.") : null;

        var opening = _busy.OpenAsync();
        await Wait.UntilAsync(
            () => _busy.Log.Lines.Any(line => line.Contains("must index the ids", StringComparison.Ordinal)), "the takeover has failed");
        Assert.False(opening.IsCompleted);

        _busy.Ledgers.ThrowFromReads = null;
        await opening;
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Run_that_no_manifest_names_is_deleted_and_the_others_stay()
    {
        await _busy.PushOutAsync();
        var last = _busy.Runs[^1];
        await _busy.EditAsync(manifest => manifest with { Commands = manifest.Commands!.Before(last.From) });
        await _busy.OpenAsync();
        Assert.DoesNotContain(last.Layout.Ledger, await _busy.Ledgers.ListAsync().ToListAsync());
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Repair_of_a_lost_manifest_finds_the_outcomes_of_truncated_commands()
    {
        await _busy.TruncateAsync();
        await _busy.DisposeAsync();
        var record = (await _busy.Coordinator.ReadAsync("journals/0"))!;
        await _busy.Coordinator.DeleteAsync(record.Key, record.Version);
        Assert.True(await new ManifestRepair(_busy.Ledgers, _busy.Coordinator, _ => { }).RunAsync(apply: true, default));

        await _busy.OpenAsync();
        await _busy.ExpectRetriesAsync();
    }

    [Fact]
    public async Task Doctor_reports_a_lost_run_whose_records_were_truncated()
    {
        await _busy.TruncateAsync();
        await _busy.SettleAsync();
        var (lost, findings) = (_busy.Runs[0].Layout.Ledger, new List<string>());
        await _busy.DisposeAsync();
        await _busy.Ledgers.DeleteAsync(lost);

        Assert.False(await new ManifestRepair(_busy.Ledgers, _busy.Coordinator, findings.Add).RunAsync(apply: false, default));
        Assert.Contains(findings, finding => finding.Contains($"ledger {lost} is lost", StringComparison.Ordinal));
    }
}
