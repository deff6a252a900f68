namespace Daybook.Testing.Scenarios;

/// <summary>The outermost behavior of a scenario. It tracks each command, since behaviors and preparations may wait for anything.</summary>
[Authorizes(false)]
internal sealed class TrackedCommands(ScenarioScheduler scheduler) : ICommandBehavior
{
    public async ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
    {
        var outcome = next(options).AsTask();
        await scheduler.TrackAsync(outcome);
        return await outcome;
    }
}
