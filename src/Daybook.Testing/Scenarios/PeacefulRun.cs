namespace Daybook.Testing.Scenarios;

/// <summary>Runs a scenario once, with nothing going wrong but what the scenario itself does.</summary>
internal static class PeacefulRun
{
    /// <param name="script">The scenario.</param>
    /// <param name="checksValues">Whether its commands and states must survive being sent to another process.</param>
    public static async Task RunAsync(ScenarioScript script, bool checksValues = false)
    {
        var clock = new ScenarioClock();
        await using var book = await script.NewBuilder().OpenAsync(time: clock);
        try
        {
            await RunAsync(script, book, clock, checksValues);
        }
        catch (ScenarioException e) when (MissingUpcasts.Find(script, new BookProbe(book)) is { } missing)
        {
            throw new ScenarioException($"{e.Message.TrimEnd('\n')}\n{missing}", e.InnerException);
        }
    }

    private static async Task RunAsync(ScenarioScript script, Book book, ScenarioClock clock, bool checksValues)
    {
        var run = new ScenarioBook(script, book, clock);
        foreach (var step in script.Steps)
        {
            await run.ArrangeAsync(step, write => write(book));
            if (checksValues)
                await SentValues.CheckAsync(run.Probe, step.When.Command, run.Versions.Keys);
            await CheckAsync(run, await SendAsync(run));
            await run.GoOnAsync();
            if (checksValues)
                await SentValues.CheckStatesAsync(run.Probe, run.Versions.Keys);
        }
    }

    /// <exception cref="ScenarioException">What came of the last command is not as expected.</exception>
    public static async Task CheckAsync(ScenarioBook run, Outcome outcome)
    {
        var actual = await ScenarioResult.ActualAsync(run, outcome);
        if (ScenarioReport.Difference(run, ScenarioResult.Expected(run), actual, (outcome as Outcome.Rejected)?.Detail) is { } difference)
            throw new ScenarioException(difference);
        foreach (var expected in run.Step.States)
        {
            if (await expected.CheckAsync(run.Book) is { } wrong)
                throw new ScenarioException($"The scenario did not end as expected.\n{ScenarioReport.When(run)}then\n  > {wrong}\n");
        }
    }

    private static async Task<Outcome> SendAsync(ScenarioBook run)
    {
        try
        {
            return await run.Step.When.SendAsync(run.Book,
                new CommandId(new Guid(0, 0, (short)run.Step.Number, [0, 0, 0, 0, 0, 0, 0xDA, 0x7E])));
        }
        catch (DaybookException e)
        {
            throw new ScenarioException(
                $"The command {run.Step.When.Command} could not be processed ({e.Code}): {e.Message}{UserCode.LineOf(e)}", e);
        }
    }
}
