using Orleans.EventSourcing;

namespace Daybook.Orleans.Tests.Providers;

public interface IShutterGrain : IGrainWithStringKey
{
    /// <summary>Raises an event without waiting for it.</summary>
    Task RaiseAsync(bool isOpen);

    /// <returns>The confirmed version.</returns>
    Task<int> ConfirmAsync();
}

/// <summary>Orleans' JSON leaves out false, so a closed shutter would come back open.</summary>
[GenerateSerializer]
public sealed class Shutter
{
    [Id(0)]
    public bool IsOpen { get; set; } = true;
}

/// <summary>A <c>JournaledGrain</c> that keeps one of Orleans' own providers, on Daybook's grain storage.</summary>
[Soak]
public sealed class RefusedStateTests
{
    [Fact]
    public async Task Refusal_is_logged_with_its_member_and_a_later_valid_state_is_stored()
    {
        await using var silos = new GrainSilos();
        await silos.AddAsync(book => book.UseMemory(), silo => silo.AddStateStorageBasedLogConsistencyProviderAsDefault());
        var shutter = silos.Grains.GetGrain<IShutterGrain>("a");

        await shutter.RaiseAsync(isOpen: false);
        await Wait.UntilAsync(() => silos.Log.Lines.Any(NamesMember), "the refusal is logged");
        await shutter.RaiseAsync(isOpen: true);

        Assert.Equal(2, await shutter.ConfirmAsync());

        static bool NamesMember(string line) => line.Contains(nameof(Shutter.IsOpen), StringComparison.Ordinal);
    }
}

internal sealed class ShutterGrain : JournaledGrain<Shutter, Shutter>, IShutterGrain
{
    public Task RaiseAsync(bool isOpen)
    {
        RaiseEvent(new Shutter { IsOpen = isOpen });
        return Task.CompletedTask;
    }

    public async Task<int> ConfirmAsync()
    {
        await ConfirmEvents();
        return Version;
    }

    protected override void TransitionState(Shutter state, Shutter @event) => state.IsOpen = @event.IsOpen;
}
