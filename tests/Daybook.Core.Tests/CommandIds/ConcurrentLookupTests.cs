using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Servers;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>What a command with a random id costs after a takeover, when the filters are not in memory.</summary>
public sealed class ConcurrentLookupTests : IAsyncLifetime
{
    private const int Partitions = 4;

    private readonly Gated _store = new();
    private readonly BusyBook _busy;
    private readonly List<TaskCompletionSource<FoundCommand?>> _asked = [];

    public ConcurrentLookupTests() => _busy = new() { Ledgers = new(_store), Options = o => o.Partitions = Partitions };

    private IEnumerable<OpenRun> Runs => _busy.Book.Engine.Router.Owners.SelectMany(owner => owner.Index.Runs.Current.All);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Fact]
    public async Task Command_reads_the_runs_of_all_other_partitions_at_once()
    {
        _busy.Options += o => o.CommandFilterBytes = 0;
        await FillAsync();
        await _busy.OpenQuietlyAsync();
        var own = _busy.Book.Node.PartitionOf(StreamId.For("wallet", "busy"));
        var runs = Runs.Select(open => open.Run.Layout.Ledger).ToHashSet();
        var others = runs.Except(_busy.Book.OwnerOf(own).Index.Runs.Current.All.Select(open => open.Run.Layout.Ledger)).ToHashSet();
        var (reading, released) = (new ConcurrentDictionary<LedgerId, bool>(), new TaskCompletionSource());
        _store.BeforeOpen = ledger => others.Contains(ledger) && reading.TryAdd(ledger, true) ? released.Task : Task.CompletedTask;

        var sent = _busy.Book.Send(new Change("busy", 1)).AsTask();

        await Wait.UntilAsync(() => reading.Count == others.Count, "all runs are being read");
        released.SetResult();
        Assert.IsType<Outcome.Accepted>(await sent);
        Assert.True(others.Count > Partitions - 1);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task New_owner_loads_the_filters_unless_its_partition_is_idle(bool isIdle)
    {
        await FillAsync();
        await _busy.DisposeAsync();
        _busy.Time.Pass(isIdle ? IndexWorker.IdleAfter * 2 : TimeSpan.Zero);

        await _busy.OpenQuietlyAsync();
        await SettleAsync();

        Assert.NotEmpty(Runs);
        Assert.All(Runs, open => Assert.Equal(isIdle, open.Filter is null));
    }

    [Fact]
    public async Task Takeover_does_not_wait_for_the_filters()
    {
        await FillAsync();
        var (runs, released) = (Runs.Select(open => open.Run.Layout.Ledger).ToHashSet(), new TaskCompletionSource());
        await _busy.DisposeAsync();
        _store.BeforeOpen = ledger => runs.Contains(ledger) ? released.Task : Task.CompletedTask;

        await _busy.OpenQuietlyAsync();

        Assert.IsType<Outcome.Accepted>(await _busy.Book.SendAsync(new Change("busy", 1), new CommandId(Guid.CreateVersion7())));
        Assert.All(Runs, open => Assert.Null(open.Filter));
        released.SetResult();
    }

    [Fact]
    public void Searches_share_the_slots_and_each_has_one_lookup_of_its_own()
    {
        var lookups = new ConcurrentLookups(slots: 5);

        var searches = Enumerable.Range(0, 3).Select(_ => SearchAsync(lookups, places: 100)).ToList();

        Assert.Equal(searches.Count + 5, _asked.Count);
    }

    [Fact]
    public async Task First_place_that_has_the_command_wins_and_later_ones_are_not_waited_for()
    {
        var lookups = new ConcurrentLookups(slots: 3);
        var (search, found) = (SearchAsync(lookups, places: 4), new FoundCommand(new Outcome.InDoubt(Books.NewId(), ""), default!));

        _asked[2].SetException(new DaybookException(ErrorCode.Unavailable, "It has no owner."));
        _asked[1].SetResult(found);
        _asked[0].SetResult(null);

        Assert.Same(found, await search);
    }

    [Fact]
    public async Task Place_that_cannot_be_asked_fails_the_search()
    {
        var search = SearchAsync(new ConcurrentLookups(slots: 1), places: 2);

        _asked[1].SetException(new DaybookException(ErrorCode.Unavailable, "It has no owner."));
        _asked[0].SetResult(null);

        Assert.Equal(ErrorCode.Unavailable, (await Assert.ThrowsAsync<DaybookException>(() => search)).Code);
    }

    private Task<FoundCommand?> SearchAsync(ConcurrentLookups lookups, int places) => lookups.FirstAsync(Enumerable.Range(0, places), _ =>
    {
        _asked.Add(new TaskCompletionSource<FoundCommand?>());
        return new ValueTask<FoundCommand?>(_asked[^1].Task);
    }).AsTask();

    /// <summary>Gives each partition several runs.</summary>
    private async Task FillAsync()
    {
        await _busy.OpenAsync();
        for (var round = 0; round < 10; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, 1000).Select(i => _busy.Book.Send(new Open($"w{i}", 1)).AsTask()));
            await SettleAsync();
        }
    }

    private async Task SettleAsync()
    {
        foreach (var owner in _busy.Book.Engine.Router.Owners)
        {
            await owner.Index.CatchUpAsync(default);
            owner.Index.Tick();
            await owner.Index.IdleAsync();
        }
    }

    /// <summary>An owner opens a run when it first reads it.</summary>
    private sealed class Gated() : ForwardingLedgers(new MemoryLedgerStore())
    {
        public Func<LedgerId, Task> BeforeOpen { get; set; } = _ => Task.CompletedTask;

        public override async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken)
        {
            await BeforeOpen(ledger).WaitAsync(cancellationToken);
            return await base.OpenAsync(ledger, cancellationToken);
        }
    }
}
