using Daybook.Coordination;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.ZooKeeper.Coordination;
using Daybook.ZooKeeper.Tests.Client;
using Daybook.ZooKeeper.Tests.Recipes;

namespace Daybook.ZooKeeper.Tests.Coordination;

/// <summary>The sessions of these tests outlast them, so only a revocation frees a lease.</summary>
[Collection(RecipeCollection.Name), Integration]
public sealed class RevocationTests(RecipeServer shared) : IAsyncLifetime
{
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(1.5);

    private readonly string _root = RecipeServer.NewRoot();
    private readonly Stack<IAsyncDisposable> _opened = [];
    private readonly HolderClock _clock = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        while (_opened.TryPop(out var opened))
            await opened.DisposeAsync();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F4_holder_that_is_cut_off_is_invalid_before_either_of_two_challengers_gets_its_lease()
    {
        var (holder, network) = await OpenAsync();
        var lease = await holder.AcquireRevocableAsync("p");
        await using var ordinary = await holder.AcquireAsync("q");
        var (first, _) = await OpenAsync();
        var (second, _) = await OpenAsync();
        var next = second.AcquireRevocableAsync("p").AsTask();
        await Wait.UntilAsync(() => lease.ConfirmAsync().AsTask(), "the lease is valid");

        network.HoldAll();
        Task<bool>[] revoking = [first.RevokeAsync(["p"]).AsTask(), second.RevokeAsync(["p"]).AsTask()];
        await using var taken = await next.WaitAsync(Wait.Limit);

        Assert.False(lease.IsValid);
        Assert.True(lease.IsSessionAlive && ordinary.IsValid && taken.Epoch > lease.Epoch);
        Assert.Contains(true, await Task.WhenAll(revoking));
        network.ReleaseAll();
        Assert.False(await lease.ConfirmAsync());
        await Wait.UntilAsync(() => lease.Lost.IsCancellationRequested, "the holder has noticed");
    }

    /// <summary>The holder's writes renew its lease, so each must stop counting from the challenge on.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task F4_writes_after_a_challenge_do_not_renew_the_lease()
    {
        var (holder, network) = await OpenAsync(_clock);
        var (challenger, _) = await OpenAsync();
        var lease = await holder.AcquireRevocableAsync("p");
        Assert.True(await lease.ConfirmAsync());

        network.HoldAll();
        Assert.True(await challenger.RevokeAsync(["p"]));
        _clock.Advance(s_wait);
        var writing = holder.CreateAsync("a", new byte[] { 1 }).AsTask();
        var confirming = lease.ConfirmAsync().AsTask();
        network.ReleaseAll();
        await writing;

        Assert.False(lease.IsValid || await confirming);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F4_lease_counts_from_the_start_of_its_renewal()
    {
        var (holder, network) = await OpenAsync(_clock);
        await using var lease = await holder.AcquireRevocableAsync("p");
        Assert.True(await lease.ConfirmAsync());
        _clock.Advance(s_wait);

        network.Hold(ProxyDirection.ToClient);
        var confirming = lease.ConfirmAsync().AsTask();
        await Wait.UntilAsync(() => network.ConnectionsHeld(ProxyDirection.ToClient) > 0, "the server has replied");
        _clock.Advance(s_wait * 0.5);
        network.ReleaseAll();

        Assert.True(await confirming);
        _clock.Advance(s_wait * 0.4);
        Assert.False(lease.IsValid);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Idle_lease_lapses_and_any_write_of_its_session_renews_it()
    {
        var (holder, _) = await OpenAsync(_clock);
        await using var lease = await holder.AcquireRevocableAsync("p");
        Assert.True(await lease.ConfirmAsync());

        _clock.Advance(s_wait * 0.9);
        await holder.ReadAsync("a");
        Assert.False(lease.IsValid);
        Assert.True(lease.IsSessionAlive);
        await holder.CreateAsync("a", new byte[] { 1 });
        Assert.True(lease.IsValid);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Lease_that_nobody_holds_is_free()
    {
        var (coordinator, _) = await OpenAsync();
        Assert.True(await coordinator.RevokeAsync(["never-held"]));
    }

    private async Task<(ICoordinator Coordinator, FaultProxy Network)> OpenAsync(TimeProvider? time = null)
    {
        var network = FaultProxy.Start((await shared.StartedAsync()).Port);
        _opened.Push(network);
        var coordinator = await ZooKeeperCoordinator.OpenAsync(Clients.Options(network.Address, time), _root);
        _opened.Push(coordinator);
        return (coordinator, network);
    }

    /// <summary>A monotonic clock that moves only when a test moves it. Its timers are the system's.</summary>
    private sealed class HolderClock : TimeProvider
    {
        private long _ticks = 1;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);
    }
}
