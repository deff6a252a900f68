using Orleans.EventSourcing;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

public interface IShutterGrain : IGrainWithStringKey
{
    /// <summary>Raises an event without waiting for it.</summary>
    Task RaiseAsync(bool isOpen);

    /// <returns>The confirmed version.</returns>
    Task<int> ConfirmAsync();

    /// <summary>Raises an event, and waits for it.</summary>
    /// <returns>The confirmed version.</returns>
    Task<int> SetAsync(bool isOpen, bool isConditional);
}

/// <summary>Orleans' JSON leaves out false, so a closed shutter would come back open.</summary>
[GenerateSerializer]
public sealed class Shutter
{
    [Id(0)]
    public bool IsOpen { get; set; } = true;
}

/// <summary>A <c>JournaledGrain</c> that keeps one of Orleans' own providers, on Daybook's grain storage.</summary>
[Integration]
public sealed class RefusedStateTests(RefusedStateTests.Silo silo) : IClassFixture<RefusedStateTests.Silo>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Call_that_waits_fails_with_the_member_and_the_grain_goes_on_without_the_event(bool isConditional)
    {
        var shutter = silo.Shutter($"waits-{isConditional}");
        Assert.Equal(1, await shutter.SetAsync(isOpen: true, isConditional));

        var refused = await Assert.ThrowsAsync<DaybookException>(() => shutter.SetAsync(isOpen: false, isConditional));

        Assert.Contains(nameof(Shutter.IsOpen), refused.Message, StringComparison.Ordinal);
        Assert.Equal(2, await shutter.SetAsync(isOpen: true, isConditional));
    }

    [Fact]
    public async Task Unreadable_state_fails_the_activation()
    {
        var shutter = silo.Shutter("unreadable");
        await silo.Silos.Get<IGrainStorage>()
            .WriteStateAsync(typeof(ShutterGrain).FullName!, shutter.GetGrainId(), new GrainState<int[]>([1]));

        var refused = await Assert.ThrowsAsync<DaybookException>(shutter.ConfirmAsync);

        Assert.Equal(ErrorCode.Corrupted, refused.Code);
    }

    [Fact]
    public async Task Refusal_is_logged_with_its_member_and_a_later_valid_state_is_stored_if_no_call_has_waited()
    {
        var shutter = silo.Shutter("later");

        await shutter.RaiseAsync(isOpen: false);
        await Wait.UntilAsync(() => silo.Silos.Log.Lines.Any(NamesMember), "the refusal is logged");
        await shutter.RaiseAsync(isOpen: true);

        Assert.Equal(2, await shutter.ConfirmAsync());

        static bool NamesMember(string line) => line.Contains(nameof(Shutter.IsOpen), StringComparison.Ordinal);
    }

    public sealed class Silo : IAsyncLifetime
    {
        public GrainSilos Silos { get; } = new();

        public IShutterGrain Shutter(string key) => Silos.Grains.GetGrain<IShutterGrain>(key);

        public Task InitializeAsync() =>
            Silos.AddAsync(book => book.UseMemory(), builder => builder.AddStateStorageBasedLogConsistencyProviderAsDefault());

        public Task DisposeAsync() => Silos.DisposeAsync().AsTask();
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

    public async Task<int> SetAsync(bool isOpen, bool isConditional)
    {
        await (isConditional ? RaiseConditionalEvent(new Shutter { IsOpen = isOpen }) : RaiseAsync(isOpen));
        return await ConfirmAsync();
    }

    protected override void TransitionState(Shutter state, Shutter @event) => state.IsOpen = @event.IsOpen;
}
