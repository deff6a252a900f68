using Orleans.EventSourcing;

namespace Daybook.Orleans.Tests.Providers;

public interface IHastyGrain : IGrainWithStringKey
{
    Task<Guid> ActivationAsync();

    /// <summary>Looks at the version until there is an event.</summary>
    Task WatchAsync();
}

/// <summary>A journaled grain that takes calls before it has read its log.</summary>
internal sealed class HastyGrain : JournaledGrain<Tally, TallyEvent>, IHastyGrain
{
    private readonly Guid _activation = Guid.NewGuid();

    public override Task OnActivateAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<Guid> ActivationAsync() => Task.FromResult(_activation);

    public async Task WatchAsync()
    {
        while (Version == 0)
            await Task.Delay(10);
    }
}
