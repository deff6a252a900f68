using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>An id has one effect in a book with one owner, whichever partition an attempt reaches.</summary>
public sealed class BookWideIdTests : IAsyncLifetime
{
    private readonly BusyBook _busy = new() { Options = o => o.Partitions = 8 };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _busy.DisposeAsync();

    [Fact]
    public async Task J5_concurrent_commands_with_one_id_have_one_effect()
    {
        await _busy.OpenAsync();

        for (var round = 0; round < 100; round++)
            Assert.Equal(1, await AcceptedAsync(Books.NewId()));
    }

    [Theory, InlineData(false, 1 << 20), InlineData(false, 0), InlineData(true, 0)]
    public async Task J5_id_is_found_in_the_index_of_another_partition_and_after_a_restart(bool isTimeOrdered, long filterBytes)
    {
        Func<CommandId> newId = isTimeOrdered ? () => new(Guid.CreateVersion7()) : Books.NewId;
        _busy.Options += o => o.CommandFilterBytes = filterBytes;
        await _busy.OpenAsync();
        var first = await PushedOutAsync(newId);

        Assert.Equal(0, await AcceptedAsync(first.CommandId));
        await _busy.OpenAsync();
        Assert.Equal(0, await AcceptedAsync(first.CommandId));
        Assert.Equal(1, await AcceptedAsync(newId()));
    }

    [Fact]
    public async Task Commands_that_search_other_partitions_keep_their_order()
    {
        _busy.Options += o => o.CommandFilterBytes = 0;
        await _busy.OpenAsync();
        await PushedOutAsync(Books.NewId);

        foreach (var wallet in new[] { "a", "b" })
        {
            var outcomes = await Task.WhenAll(Enumerable.Range(0, 50).Select(i =>
                _busy.Book.SendAsync(new Change(wallet, 1), i % 2 == 0 ? Books.NewId() : new(Guid.CreateVersion7())).AsTask()));
            Assert.Equal(Enumerable.Range(2, 50), outcomes.Select(outcome => (int)((Outcome.Accepted)outcome).Version.Value));
        }
    }

    [Fact]
    public async Task Partition_scope_allows_an_id_in_several_partitions_and_each_retry_keeps_its_outcome()
    {
        _busy.Options += o => o.CommandIdScope = CommandIdScope.Partition;
        await _busy.OpenAsync();
        var id = Books.NewId();
        var accepted = await AcceptedAsync(id);
        _busy.Options += o => o.CommandIdScope = CommandIdScope.Automatic;
        await _busy.OpenAsync();

        Assert.InRange(accepted, 2, 8);
        Assert.Equal(accepted, await AcceptedAsync(id));
    }

    private async Task<Outcome> PushedOutAsync(Func<CommandId> newId)
    {
        var first = Assert.IsType<Outcome.Accepted>(await _busy.Book.SendAsync(new Change("busy", 1), newId()));
        await _busy.TrafficAsync(3 * BusyBook.Window, newId);
        var (owner, locating) = (_busy.Book.OwnerOf(first.Position.Partition), new LocateRequest(first.CommandId));
        await owner.Index.CatchUpAsync(default);
        await owner.Index.IdleAsync();
        owner.Post(locating);
        Assert.Null(await locating.Task);
        return first;
    }

    /// <summary>Tries to open many wallets at once with one id.</summary>
    private async Task<int> AcceptedAsync(CommandId id) => (await Task.WhenAll(Enumerable.Range(0, 16).Select(i => Task.Run(async () =>
    {
        try
        {
            return Assert.IsType<Outcome.Accepted>(await _busy.Book.SendAsync(new Open($"{id}-{i}", 1), id));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return null;
        }
    })))).Count(accepted => accepted is not null);
}
