using System.Text.Json;

namespace Daybook.Testing.Scenarios;

/// <summary>How a scenario should end and how it did, as lines of text: the outcome, then the new events by stream.</summary>
internal static class ScenarioResult
{
    /// <summary>The outcome that stands for: accepted, with any new events.</summary>
    public const string AnyEvents = "accepted, with any events";

    public static IReadOnlyList<string> Expected(ScenarioBook run)
    {
        var byStream = run.Step.Events
            .SelectMany(expected => StreamFinder.Place(run.Probe, expected))
            .GroupBy(placed => placed.Stream, placed => placed.Event)
            .OrderBy(group => group.Key);
        return [run.Step.Outcome, .. Returned(run, run.Step.Result),
            .. byStream.SelectMany(group => Lines(run.Probe.Catalog, group.Key, run.Versions[group.Key], group))];
    }

    public static async Task<IReadOnlyList<string>> ActualAsync(ScenarioBook run, Outcome outcome)
    {
        List<string> lines = [Text(outcome), .. Returned(run, (outcome as Outcome.Accepted)?.Result)];
        if (run.Step.Outcome == AnyEvents && outcome is Outcome.Accepted)
            return [AnyEvents, .. lines[1..]];
        foreach (var (stream, given) in run.Versions)
        {
            await foreach (var e in run.Probe.ReadAsync(stream, new StreamVersion(given + 1), ReadDirection.Forwards))
                lines.Add(EventText.Line(stream, e.Version.Value, e.Type, (await run.Probe.RevealAsync(e)).Span));
        }
        return lines;
    }

    public static string Text(Outcome outcome) => outcome switch
    {
        Outcome.Accepted => "accepted",
        Outcome.Rejected rejected => $"rejected: {rejected.Reason}",
        Outcome.Conflict conflict => $"conflict: version {conflict.Actual}",
        _ => $"in doubt: {((Outcome.InDoubt)outcome).Cause}",
    };

    /// <summary>Whether two answers are the same. Results are, if they are written as the same JSON.</summary>
    public static bool AreEqual(Outcome first, Outcome? later) => first is Outcome.Accepted one && later is Outcome.Accepted other
        ? Json(one.Result) == Json(other.Result) && (one with { Result = null }) == (other with { Result = null })
        : first == later;

    /// <summary>What the handler returned to the sender, if the scenario expects something there.</summary>
    private static IEnumerable<string> Returned(ScenarioBook run, object? result) => run.Step.Result is null ? []
        : [$"result {Json(result)}"];

    private static string Json(object? result) => JsonSerializer.Serialize(result, JsonSerializerOptions.Web);

    private static IEnumerable<string> Lines(BookCatalog catalog, StreamId stream, long given, IEnumerable<object> events)
    {
        foreach (var @event in events)
        {
            var data = catalog.Encode(@event);
            yield return EventText.Line(stream, ++given, data.Type, data.Data.Span);
        }
    }
}
