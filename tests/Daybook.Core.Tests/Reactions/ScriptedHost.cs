using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Daybook.Testing.Compliance;
using Daybook.Testing.Projections;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A scripted reaction on one feed, in simulated time.</summary>
internal sealed class ScriptedHost(Script script)
{
    private ProjectionHost? _host;

    internal MemoryEventFeed Feed { get; } = new(default, scheduler: script.Scheduler);

    internal FaultyCheckpoints Progress { get; } = new(new MemoryProjections().Checkpoints(Scripted.Name));

    internal IEventDecoder Decoder { get; set; } = MemoryEventFeed.Decoder;

    internal ProjectionStatus Status => _host!.Status.Single();

    internal static void Run(Script script, Func<ScriptedHost, Task> test) => script.Scheduler.Run(async () =>
    {
        var host = new ScriptedHost(script);
        await test(host);
        await host.StopAsync();
    });

    /// <summary>Appends a record with one event for each letter, to the stream of that name.</summary>
    internal Position[] Append(string streams) => [.. streams.Select(stream => Feed.Append($"{stream}", new Added(1)))];

    /// <summary>Starts the reaction, with nothing in memory from an earlier start.</summary>
    internal async Task StartAsync()
    {
        await StopAsync();
        var scheduler = script.Scheduler;
        var writer = new RegisteredReaction(
            ProjectionId.OfReaction(typeof(Scripted)), new Scripted(script), ReactionStart.Beginning, Progress, scheduler.Time, scheduler);
        writer.Bind(NoBook.Instance);
        _host = new ProjectionHost([writer], Decoder, null, scheduler.Time, scheduler.NewRandom(), null, scheduler);
        await _host.AttachAsync(Feed);
    }

    internal Task PassedAsync(Position position) => _host!.WaitForAsync(Scripted.Name, position).AsTask();

    internal Task<DaybookException> HaltedAsync(Position position) => Assert.ThrowsAsync<DaybookException>(() => PassedAsync(position));

    internal void Retry() => _host!.Retry(Scripted.Name, default);

    internal void Skip(Position position) => _host!.Skip(Scripted.Name, position);

    internal Task StopAsync() => _host?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}
