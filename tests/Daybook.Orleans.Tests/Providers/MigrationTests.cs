using Microsoft.Extensions.DependencyInjection;
using Orleans.EventSourcing;
using Orleans.EventSourcing.LogStorage;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

public interface IMovingGrain : IGrainWithStringKey
{
    /// <returns>The sum and the version.</returns>
    Task<(int, int)> AddAsync(int amount);
}

/// <summary>The way in which docs/start/coming-from-orleans.md brings a log along.</summary>
[Soak]
public sealed class MigrationTests
{
    [Fact]
    public async Task Log_that_Orleans_has_stored_is_copied_once()
    {
        await using var silos = new GrainSilos();
        var old = new OldStorage();
        await RunAsync(silo => silo.AddLogStorageBasedLogConsistencyProviderAsDefault().Services
            .AddSingleton<IGrainStorage>(old).AddKeyedSingleton<IGrainStorage>("Default", old), (1, 1), (2, 2));

        await RunAsync(silo => silo.Services.AddKeyedSingleton<IGrainStorage>("old", old), (3, 3), (4, 4));

        async Task RunAsync(Action<ISiloBuilder> configure, params (int Sum, int Version)[] expected)
        {
            await silos.AddAsync(book => book.UseMemory(), configure);
            foreach (var next in expected)
                Assert.Equal(next, await silos.Grains.GetGrain<IMovingGrain>("a").AddAsync(1));
            await silos.StopAsync(silos.First);
        }
    }

    /// <summary>Outlives a silo, as Orleans' storage in memory does not.</summary>
    private sealed class OldStorage : IGrainStorage
    {
        private readonly Dictionary<(string, GrainId), object?> _states = [];

        public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            if (_states.TryGetValue((stateName, grainId), out var state))
                (grainState.State, grainState.RecordExists) = ((T?)state, true);
            return Task.CompletedTask;
        }

        public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
            Task.FromResult(_states[(stateName, grainId)] = grainState.State);

        public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
            Task.FromResult(_states.Remove((stateName, grainId)));
    }
}

internal sealed class MovingGrain : JournaledGrain<Tally, TallyEvent>, IMovingGrain
{
    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        if (Version > 0 || ServiceProvider.GetKeyedService<IGrainStorage>("old") is not { } old)
            return;
        var stored = new LogStateWithMetaDataAndETag<TallyEvent>();
        await old.ReadStateAsync(GetType().FullName!, this.GetGrainId(), stored, cancellationToken);
        await RaiseConditionalEvents(stored.StateAndMetaData.Log);
    }

    public async Task<(int, int)> AddAsync(int amount)
    {
        RaiseEvent(new Added(amount));
        await ConfirmEvents();
        DeactivateOnIdle();
        return (State.Sum, Version);
    }
}
