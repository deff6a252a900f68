using Daybook.Scheduling;

namespace Daybook.Testing.Compliance;

public abstract partial class CoordinatorCompliance
{
    /// <summary>Checks that a lease (an exclusive lock) has one holder at a time, and that the next caller waits for it.</summary>
    public async Task Lease_has_one_holder_and_the_next_waits_for_it()
    {
        var coordinator = await OpenCoordinatorAsync();
        var first = await coordinator.AcquireAsync("partitions/1");
        Expect.Equal("partitions/1", first.Name);
        Expect.True(first.IsValid && !first.Lost.IsCancellationRequested);
        var waiting = coordinator.AcquireAsync("partitions/1").AsTask();
        await using var other = await Expect.SoonAsync(coordinator.AcquireAsync("partitions/2").AsTask());
        Expect.True(!waiting.IsCompleted);
        await first.DisposeAsync();
        Expect.True(!first.IsValid && first.Lost.IsCancellationRequested);
        await using var second = await Expect.SoonAsync(waiting);
        Expect.True(second.IsValid);
        Expect.True(second.Epoch > first.Epoch);
    }

    /// <summary>Checks that a revocation never frees an ordinary lease.</summary>
    public async Task F4_revocation_spares_an_ordinary_lease()
    {
        var coordinator = await OpenCoordinatorAsync();
        await using var lease = await coordinator.AcquireAsync("partitions/1");
        Expect.True(!await coordinator.RevokeAsync(["partitions/1"]));
        Expect.True(await lease.ConfirmAsync());
    }

    /// <summary>Checks that a revocation spares a holder that responds. A busy machine may miss one, and its lease must then be invalid.
    /// </summary>
    public async Task F4_revocation_spares_a_holder_that_responds()
    {
        var coordinator = await OpenCoordinatorAsync();
        var isSpared = false;
        for (var attempt = 0; attempt < 5 && !isSpared; attempt++)
        {
            await using var lease = await Expect.SoonAsync(coordinator.AcquireRevocableAsync("partitions/1").AsTask());
            var isFree = await coordinator.RevokeAsync(["partitions/1"]);
            var isConfirmed = await lease.ConfirmAsync();
            Expect.True(!(isFree && isConfirmed));
            isSpared = isConfirmed;
        }
        Expect.True(isSpared);
    }

    /// <summary>Checks that disposing an already released lock again has no effect on the caller that now holds the lock.</summary>
    public async Task F6_second_disposal_does_not_take_the_lease_from_the_next_holder()
    {
        var coordinator = await OpenCoordinatorAsync();
        var first = await coordinator.AcquireAsync("p");
        await first.DisposeAsync();
        await using var second = await coordinator.AcquireAsync("p");
        await first.DisposeAsync();
        var third = coordinator.AcquireAsync("p").AsTask();
        Expect.True(second.IsValid && !third.IsCompleted);
        await second.DisposeAsync();
        await (await Expect.SoonAsync(third)).DisposeAsync();
    }

    /// <summary>
    /// Checks that a caller can cancel its wait for a lease (an exclusive lock), and that the next waiting caller still gets the lease.
    /// </summary>
    public async Task Waiting_for_a_lease_can_be_cancelled()
    {
        var coordinator = await OpenCoordinatorAsync();
        var first = await coordinator.AcquireAsync("p");
        using var stop = new CancellationTokenSource();
        var givingUp = coordinator.AcquireAsync("p", stop.Token).AsTask();
        var next = coordinator.AcquireAsync("p").AsTask();
        await Scheduler.ThreadPool.CancelAsync(stop);
        var cancelled = await givingUp.ContinueWith(
            done => done.IsCanceled, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        Expect.True(cancelled);
        await first.DisposeAsync();
        await using var second = await Expect.SoonAsync(next);
        Expect.True(second.Epoch > first.Epoch);
    }

    /// <summary>
    /// Checks that each new holder of a lock gets a higher sequence number than the previous holder, even after a restart.
    /// </summary>
    public async Task F3_epochs_strictly_increase_over_holders_and_restarts()
    {
        var coordinator = await OpenCoordinatorAsync();
        var last = new Epoch(0);
        for (var i = 0; i < 5; i++)
        {
            await using var lease = await coordinator.AcquireAsync("p");
            Expect.True(lease.Epoch > last);
            last = lease.Epoch;
        }
        var abandoned = await coordinator.AcquireAsync("p");
        if (await RestartAsync(coordinator) is not { } restarted)
            return;
        await using var after = await Expect.SoonAsync(restarted.AcquireAsync("p").AsTask());
        Expect.True(after.Epoch > abandoned.Epoch);
    }
}
