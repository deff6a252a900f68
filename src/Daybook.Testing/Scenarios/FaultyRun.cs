using Daybook.Testing.Clusters;

namespace Daybook.Testing.Scenarios;

/// <summary>One run of a scenario on a cluster whose processes fail.</summary>
/// <param name="script">The scenario.</param>
/// <param name="cluster">The cluster.</param>
/// <param name="clock">Its time of day.</param>
/// <param name="seed">Distinguishes the commands of this run from those of others.</param>
internal sealed class FaultyRun(ScenarioScript script, SimulatedCluster cluster, ScenarioClock clock, int seed)
{
    public async Task RunAsync()
    {
        var run = new ScenarioBook(script, await cluster.InsistAsync(book => new ValueTask<Book>(book)), clock);
        var outcomes = new List<Outcome>();
        foreach (var step in script.Steps)
        {
            if (outcomes.Count > 0)
                await InsistAsync(run, run.GoOnAsync);
            await run.ArrangeAsync(step, cluster.SettleAsync);
            if (outcomes.Count == 0)
                // a command takes milliseconds
                cluster.BeginFaults(TimeSpan.FromMilliseconds(Math.Pow(10, (cluster.Random.NextDouble() * 2) - 0.5)));
            outcomes.Add(await SendAsync(step));
            await CheckAsync(run, outcomes);
        }
        await cluster.RestAsync();
        cluster.CrashAll();
        await CheckAsync(run, outcomes);
    }

    private CommandId IdOf(ScenarioStep step) => new(new Guid(seed, (short)step.Number, 0, [0xDA, 0x7E, 0, 0, 0, 0, 0, 0]));

    private ValueTask<Outcome> SendAsync(ScenarioStep step) =>
        cluster.SettleAsync(book => step.When.SendAsync(book, IdOf(step)));

    /// <summary>The result is the expected one, once, and a repeated query gets the same.</summary>
    private async Task CheckAsync(ScenarioBook run, List<Outcome> outcomes)
    {
        foreach (var (step, outcome) in script.Steps.Zip(outcomes))
        {
            Same(step, outcome, await SendAsync(step), "sent again");
            Same(step, outcome, await cluster.InsistAsync(book => book.OutcomeOfAsync(IdOf(step))), "asked for its outcome");
        }
        await InsistAsync(run, () => PeacefulRun.CheckAsync(run, outcomes[^1]));
    }

    private async Task InsistAsync(ScenarioBook run, Func<Task> look) => await cluster.InsistAsync(async book =>
    {
        run.Book = book;
        await look();
        return true;
    });

    private static void Same(ScenarioStep step, Outcome first, Outcome? later, string how)
    {
        if (!ScenarioResult.AreEqual(first, later))
            throw new ScenarioException($"The command {step.When.Command} ended with {first}; when it was {how}, the book answered " +
                $"{later?.ToString() ?? "that it does not know the command"}.");
    }
}
