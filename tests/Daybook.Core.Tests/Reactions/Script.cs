using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Tags;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Compliance;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Reactions;

/// <summary>What a <see cref="Scripted"/> reaction does, and how it was called. For one simulated run.</summary>
internal sealed class Script(int seed = 1)
{
    internal SimulatedScheduler Scheduler { get; } = new(seed);

    internal RetryPolicy Retry { get; init; } = RetryPolicy.Default;

    internal int Concurrency { get; init; } = 1;

    internal Func<ReactionContext, CancellationToken, Task> React { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>Called whenever the reaction is asked whether an event concerns it.</summary>
    internal Action<ProjectedEvent> Asked { get; set; } = _ => { };

    internal List<(ReactionContext Context, DateTimeOffset At)> Calls { get; } = [];

    internal List<RecordedEvent> Handled { get; } = [];

    /// <summary>The calls, each as the offset of its event and its attempt: <c>3#1</c>.</summary>
    internal string Attempts => string.Join(' ', Calls.Select(call => $"{call.Context.Recorded.Position.Offset}#{call.Context.Attempt}"));

    /// <summary>Makes the reaction throw what a function returns.</summary>
    internal void FailWith(Func<ReactionContext, Exception?> failure) =>
        React = (context, _) => failure(context) is { } error ? Task.FromException(error) : Task.CompletedTask;

    /// <summary>Lets simulated time pass.</summary>
    internal Task PassAsync(double seconds, CancellationToken cancellationToken = default) =>
        Scheduler.DelayAsync(TimeSpan.FromSeconds(seconds), Scheduler.Time, cancellationToken);
}

[Reaction("scripted", Start = ReactionStart.Beginning)]
internal sealed class Scripted(Script script) : IReaction
{
    internal const string Name = "reaction:scripted";

    public RetryPolicy Retry => script.Retry;

    public int Concurrency => script.Concurrency;

    public bool Concerns(ProjectedEvent projected)
    {
        script.Asked(projected);
        if (projected.Body is RecordedEvent) // so unregistered events do not park it
            return false;
        return projected.Body is Added or Subscribed or Opened { Limit: ScriptedBook.Trigger } or Changed { By: ScriptedBook.Trigger };
    }

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        script.Calls.Add((context, script.Scheduler.Time.GetUtcNow()));
        await script.React(context, cancellationToken);
        script.Handled.Add(context.Recorded);
    }
}
