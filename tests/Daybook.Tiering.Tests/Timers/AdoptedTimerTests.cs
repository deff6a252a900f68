using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections.Memory;

namespace Daybook.Tiering.Tests.Timers;

/// <summary>A book that an earlier release truncated, so that only its sink has the older timers.</summary>
[Slow]
public sealed class AdoptedTimerTests : IAsyncLifetime
{
    private readonly Drips _drips = new();
    private MemoryProjections _sink = null!;

    public async Task InitializeAsync()
    {
        await _drips.OpenAsync();
        await _drips.SetAsync();
        await _drips.SendAsync(new Fill("leaky", 1), new Leak("leaky", "pending", _drips.Tomorrow));
        await _drips.TruncateAsync();
        await _drips.SendAsync(new Drip("ended", 100, _drips.Tomorrow)); // its event is kept
        await _drips.AwaitDueAsync();
        _sink = _drips.Sink;
        await _drips.ForgetCarriedAsync();
    }

    public Task DisposeAsync() => _drips.DisposeAsync().AsTask();

    [Fact]
    public async Task First_opening_adopts_what_the_sink_holds()
    {
        await _drips.OpenAsync(sink: _sink);
        await _drips.AwaitDueAsync();
        await _drips.OpenAsync();
        await _drips.TruncateAsync();
        await _drips.OpenAsync();
        Assert.Equal("pending 1011, replaced 101, cancelled 1, ended 111", await _drips.FireAsync());
        Assert.All(_drips.Book.Projections.Status, status => Assert.Null(status.Error));
    }

    [Fact]
    public async Task Adopted_timers_follow_their_aggregates_to_other_partitions()
    {
        await _drips.OpenAsync(sink: _sink);
        await _drips.AwaitDueAsync();
        await _drips.Book.RepartitionAsync(_drips.Place("seven"), 7);
        await _drips.OpenAsync(() => _drips.Place("seven", 7).AddTimers());
        await _drips.SendAsync(new Dry("leaky"), new Dry("replaced"));
        Assert.Equal("pending 11, replaced 1, cancelled 1, ended 111", await _drips.FireAsync());
    }

    [Fact]
    public async Task Timer_whose_command_does_not_name_its_aggregate_fires_once_after_a_truncation_and_two_repartitionings()
    {
        await _drips.OpenAsync(sink: _sink);
        await _drips.AwaitDueAsync();
        await _drips.TruncateAsync();
        await _drips.Book.RepartitionAsync(_drips.Place("five"), 5);
        await _drips.OpenAsync(() => _drips.Place("five", 5).AddTimers());
        await _drips.Book.RepartitionAsync(_drips.Place("three"), 3);
        await _drips.OpenAsync(() => _drips.Place("three", 3).AddTimers());
        Assert.Equal("pending 1011, replaced 101, cancelled 1, ended 111", await _drips.FireAsync());
    }

    [Fact]
    public async Task Loss_of_the_sink_too_is_reported_until_an_operator_has_seen_it_and_other_timers_fire()
    {
        await _drips.OpenAsync();
        await _drips.ParkedAsync(2);
        await _drips.SendAsync(new Drip("cancelled", 5, _drips.Tomorrow));
        await _drips.OpenAsync();
        Assert.Equal("pending 1, replaced 1, cancelled 6, ended 111", await _drips.FireAsync());
        foreach (var parked in await _drips.ParkedAsync(2))
        {
            Assert.Contains("are lost, if any were pending", parked.Error, StringComparison.Ordinal);
            _drips.Book.Projections.Retry(parked.Projection.Name, parked.Partition);
            await _drips.Book.Projections.WaitForAsync(parked.Projection.Name, parked.ParkedAt!.Position);
        }
        Assert.All(_drips.Book.Projections.Status, status => Assert.Null(status.Error));
    }

    [Fact]
    public async Task Truncation_and_repartitioning_are_refused_until_they_are_adopted()
    {
        await _drips.OpenAsync(() => _drips.Place());
        var refused = await Assert.ThrowsAsync<DaybookException>(_drips.TruncateAsync);
        Assert.Contains("AddTimers()", refused.Message, StringComparison.Ordinal);
        refused = await Assert.ThrowsAsync<DaybookException>(() => _drips.Book.RepartitionAsync(_drips.Place("three"), 3).AsTask());
        Assert.Contains("would lose timers", refused.Message, StringComparison.Ordinal);
        await _drips.OpenAsync(sink: _sink);
        Assert.Equal("pending 1011, replaced 101, cancelled 1, ended 111", await _drips.FireAsync());
    }
}
