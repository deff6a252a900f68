using Daybook.Coordination;
using Daybook.Postgres.Coordination;
using Daybook.Postgres.Store;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Postgres.Watching;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Npgsql;

namespace Daybook.Postgres.Tests.Coordination;

/// <summary>The sessions of these tests outlast them, so only a revocation frees a lease.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class RevocationTests(SharedPostgres postgres) : IAsyncLifetime
{
    private static readonly TimeSpan s_duration = RevocationTime.For(Wait.Limit);

    private readonly OpenedParts _parts = new();
    private readonly SettableClock _clock = new();
    private string _database = "";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _parts.DisposeAsync();

    [SkippableFact(typeof(MissingToolException))]
    public async Task F4_holder_that_is_cut_off_is_invalid_before_its_lease_is_taken_and_keeps_its_other_leases()
    {
        var (holder, network, challenger) = await OpenAsync();
        var lease = await holder.AcquireRevocableAsync("partitions/1");
        var ordinary = await holder.AcquireAsync("q");
        var next = challenger.AcquireRevocableAsync("partitions/1").AsTask();
        await network.RefuseConnectionsAsync();
        network.CutAll();

        var revoking = await ChallengeAsync(challenger);
        _clock.Advance(s_duration * 0.9);
        Assert.False(lease.IsValid);
        await AwaitPollAsync();
        Assert.False(revoking.IsCompleted || next.IsCompleted);
        _clock.Advance(s_duration * 0.1);

        Assert.True(await revoking.WaitAsync(Wait.Limit));
        Assert.True((await next.WaitAsync(Wait.Limit)).Epoch > lease.Epoch);
        network.AcceptConnections();
        await holder.AcquireAsync("renews");
        Assert.False(await lease.ConfirmAsync());
        Assert.True(lease.Lost.IsCancellationRequested && ordinary.IsValid);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F4_renewal_during_the_wait_keeps_the_lease()
    {
        var (holder, _, challenger) = await OpenAsync();
        var lease = await holder.AcquireRevocableAsync("partitions/1");
        var revoking = await ChallengeAsync(challenger);

        await holder.AcquireAsync("renews");
        _clock.Advance(s_duration); // usually before the challenger looks again, so that the delete itself must notice

        Assert.False(await revoking.WaitAsync(Wait.Limit));
        Assert.False(lease.IsValid);
        Assert.True(await lease.ConfirmAsync());
    }

    /// <summary>After a failover, a session testifies only for the leases that nobody can have taken on the former server.</summary>
    [SkippableFact(typeof(MissingToolException))]
    public async Task Lapsed_lease_does_not_count_as_uncontested()
    {
        _database = await postgres.DatabaseAsync();
        var database = _parts.Own(await StoreDatabase.OpenAsync(OpenedParts.OptionsFor(_database) with { Time = _clock }, default));
        var keeper = _parts.Own(new LeaseKeeper(database));
        await keeper.AcquireAsync("partitions/1", isRevocable: true, default);
        await keeper.AcquireAsync("partitions/2", isRevocable: false, default);
        Assert.Equal(["partitions/1", "partitions/2"], keeper.Valid.Order());

        await Sql.ExecuteAsync(_database, "update daybook_store.sessions set beat = 1000000"); // no further renewal counts
        _clock.Advance(s_duration);

        Assert.DoesNotContain("partitions/1", keeper.Valid);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Released_lease_leaves_no_row()
    {
        var (holder, _, _) = await OpenAsync();
        await using var kept = await holder.AcquireAsync("q");
        await (await holder.AcquireRevocableAsync("partitions/1")).DisposeAsync();
        Assert.Equal("q", await Sql.QueryAsync(_database, "select string_agg(name, ' ') from daybook_store.leases"));
    }

    private async Task<(ICoordinator Holder, FaultProxy Network, ICoordinator Challenger)> OpenAsync()
    {
        _database = await postgres.DatabaseAsync();
        var settings = new NpgsqlConnectionStringBuilder(_database);
        var network = _parts.Own(FaultProxy.Start(settings.Port));
        settings.Port = network.Port;
        return (await _parts.CoordinatorAsync(OpenedParts.OptionsFor(settings.ConnectionString) with { Time = _clock }), network,
            await _parts.CoordinatorAsync(OpenedParts.OptionsFor(_database) with { Time = _clock }));
    }

    /// <summary>Returns once the challenger has seen the holder's beat.</summary>
    private async Task<Task<bool>> ChallengeAsync(ICoordinator challenger)
    {
        await challenger.AcquireAsync("challenger");
        var revoking = challenger.RevokeAsync(["partitions/1"]).AsTask();
        await AwaitPollAsync();
        return revoking;
    }

    /// <summary>A challenger renews its own session at each look. One that only waits for a lease does so more rarely.</summary>
    private async Task AwaitPollAsync()
    {
        const string Beat = "select beat from daybook_store.sessions join daybook_store.leases on session = id where name = 'challenger'";
        var before = long.Parse(await Sql.QueryAsync(_database, Beat), null);
        await Wait.UntilAsync(async () => long.Parse(await Sql.QueryAsync(_database, Beat), null) > before + 2, "it has looked");
    }
}
