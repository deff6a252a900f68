using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>The order across ledgers, when another process fences or deletes one of them.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class LedgerOrderTests(SharedPostgres postgres)
{
    [SkippableTheory(typeof(MissingToolException)), InlineData(ErrorCode.LedgerFenced), InlineData(ErrorCode.NoSuchLedger)]
    public async Task T3_nothing_is_stored_after_an_append_that_another_process_made_fail(ErrorCode end)
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var (mine, other) = (await stores.OpenAsync(proxy), await stores.OpenAsync());
        await using var coordinator = await mine.CreateAsync();
        await using var participant = await mine.CreateAsync();
        await using var idle = await mine.CreateAsync();
        await participant.AppendAsync("prepared");
        await (end == ErrorCode.LedgerFenced ? other.RecoverAsync(coordinator.Id).AsTask() : other.DeleteAsync(coordinator.Id).AsTask());

        proxy.HoldAll();
        var (decision, resolved) = (coordinator.AppendAsync("decision"), participant.AppendAsync("resolved"));
        Assert.False(decision.IsCompleted || resolved.IsCompleted);
        proxy.ReleaseAll();

        Assert.Equal(end, (await decision.ErrorAsync()).Code);
        Assert.Equal(ErrorCode.Unavailable, (await resolved.ErrorAsync()).Code);
        Assert.True(idle.AppendAsync("late").IsFaulted);
        Assert.Equal(ErrorCode.Unavailable, (await idle.CloseAsync().AsTask().ErrorAsync()).Code);
        Assert.Equal("prepared", await other.RecoverWordsAsync(participant.Id));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task T3_new_ledgers_wait_until_the_writers_that_lost_appends_are_disposed()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        var (mine, other) = (await stores.OpenAsync(), await stores.OpenAsync());
        var fenced = await mine.CreateAsync();
        await using var idle = await mine.CreateAsync();
        await other.RecoverAsync(fenced.Id);
        await fenced.AppendAsync("lost").ErrorAsync();

        var early = await stores.Time.SkipUntilAsync(mine.CreateAsync().AsTask()).ErrorAsync();
        Assert.Contains("are disposed", early.Message, StringComparison.Ordinal);
        var creating = mine.CreateAsync().AsTask();
        await fenced.DisposeAsync();
        await using var next = await creating;
        await next.AppendAsync("again");
        Assert.Equal("again", await other.RecoverWordsAsync(next.Id));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task A_fence_or_deletion_in_the_same_process_leaves_the_other_writers_working()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        var store = await stores.OpenAsync();
        await using var fenced = await store.CreateAsync();
        await using var kept = await store.CreateAsync();
        var deleted = await store.CreateAsync();
        var accepted = Task.WhenAll(fenced.AppendAsync("a"), deleted.AppendAsync("b"));
        await deleted.DisposeAsync();
        await Task.WhenAll(store.RecoverAsync(fenced.Id).AsTask(), store.DeleteAsync(deleted.Id).AsTask(), accepted);
        Assert.Equal(new EntryId(0), await kept.AppendAsync("c"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F1_T3_a_fence_amid_appends_leaves_exactly_the_acknowledged_prefix()
    {
        await using var stores = new LedgerStores((await postgres.StartedAsync()).ConnectionString);
        var (mine, other) = (await stores.OpenAsync(), await stores.OpenAsync());
        for (var round = 0; round < Tier.Size(5, 200); round++)
        {
            await using var even = await mine.CreateAsync();
            await using var odd = await mine.CreateAsync();
            List<Task> appends = [];
            Task? fence = null;
            for (var i = 0; i < 4 || await Record.ExceptionAsync(() => appends[i - 4]) is null; i++)
            {
                appends.Add((i % 2 == 0 ? even : odd).AppendAsync("x"));
                fence ??= i == round % 20 ? other.RecoverAsync(even.Id).AsTask() : null;
            }
            await Record.ExceptionAsync(() => Task.WhenAll([fence!, .. appends]).WaitAsync(Wait.Limit));

            var acknowledged = appends.TakeWhile(append => append.IsCompletedSuccessfully).Count();
            Assert.All(appends.Skip(acknowledged), append => Assert.True(append.IsFaulted));
            Assert.Equal((acknowledged + 1) / 2, (await other.RecoverAsync(even.Id)).LastAddConfirmed.Value + 1);
            Assert.Equal(acknowledged / 2, (await other.RecoverAsync(odd.Id)).LastAddConfirmed.Value + 1);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Appends_to_many_ledgers_share_a_commit()
    {
        var server = await postgres.StartedAsync();
        await using var stores = new LedgerStores(server.ConnectionString);
        await using var proxy = FaultProxy.Start(server.Port);
        var store = await stores.OpenAsync(proxy);
        var writers = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => store.CreateAsync().AsTask()));
        proxy.HoldAll();
        var appends = Enumerable.Range(0, 100).Select(i => writers[i % 4].AppendAsync("x")).ToList();
        proxy.ReleaseAll();
        await Task.WhenAll(appends);
        Assert.Equal("100|True|True", await stores.QueryAsync(
            "select sum(last - first + 1)::bigint, count(*) <= 8, count(distinct xmin::text) <= 2 from $.entries"));
    }
}
