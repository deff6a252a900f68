namespace Daybook.Testing.Scenarios;

/// <summary>The outermost behavior of a scenario. It tracks each command, since behaviors and preparations may wait for anything.</summary>
[Authorizes(false)]
internal sealed class TrackedCommands(ScenarioScheduler scheduler, Deliveries deliveries, DeliveryOrder order) : ICommandBehavior
{
    public async ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
    {
        var sender = Delivery.Current.Value;
        Delivery.Current.Value = null; // a command that a behavior sends is part of this one
        if (sender is not null)
            deliveries.Sends(sender.Context, id);
        var outcome = next(options).AsTask();
        await scheduler.TrackAsync(outcome);
        if (sender is not null)
            await order.WaitAsync(sender, isStart: false);
        return await outcome;
    }
}
