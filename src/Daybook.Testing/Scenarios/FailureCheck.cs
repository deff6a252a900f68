using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Scenarios;

/// <summary>Compares what was parked or became a dead letter since the last check with what a scenario expects.</summary>
internal sealed class FailureCheck(SteppedBook book)
{
    private readonly HashSet<string> _parked = [];
    private readonly HashSet<(string Reaction, StreamId Stream, StreamVersion Version)> _letters = [];

    /// <summary>Whether anything is parked.</summary>
    public bool HasParked => _parked.Count > 0;

    /// <param name="expected">What should have failed.</param>
    /// <param name="statuses">The projections and reactions that count.</param>
    /// <exception cref="ScenarioException">They differ.</exception>
    public async Task CheckAsync(ExpectedFailures expected, IReadOnlyList<ProjectionStatus> statuses)
    {
        if (statuses.FirstOrDefault(status => status.State == ProjectionState.Stopped) is { } stopped)
            throw new ScenarioException($"{stopped.Projection.Label} has stopped: {stopped.Error}");
        var parked = statuses.Where(status => status.State == ProjectionState.Parked && _parked.Add(status.Projection.Name)).ToList();
        foreach (var status in parked)
            Parking.Check(status.Projection.Label, expected.Parked, await ErrorOfAsync(status));
        var letters = await book.Book.DeadLetters.ListAsync();
        Check(expected.DeadLetters, [.. letters.Where(letter => _letters.Add((letter.Reaction, letter.Stream, letter.Version)))]);
        if (parked.Count == 0 && expected.Parked is not null)
            throw new ScenarioException($"A reaction should have been parked with '{expected.Parked}', but none was.{Retries(statuses)}");
    }

    /// <summary>A line for each of those that are retrying; empty if none is.</summary>
    public static string Retries(IEnumerable<ProjectionStatus> statuses) => string.Concat(statuses
        .Where(status => status.State == ProjectionState.Retrying)
        .Select(status => $"\n{status.Projection.Label} is retrying: {status.Error}"));

    private static void Check(List<string> expected, List<DeadLetter> letters)
    {
        foreach (var message in expected.OrderByDescending(message => message.Length))
        {
            if (letters.FindIndex(letter => letter.Error.Contains(message, StringComparison.Ordinal)) is var found && found < 0)
                throw new ScenarioException($"An event should have become a dead letter with '{message}', but none did.{Lines(letters)}");
            letters.RemoveAt(found);
        }
        if (letters.Count > 0)
            throw new ScenarioException($"A dead letter was not expected; use ThenDeadLetter to expect it.{Lines(letters)}");
    }

    private static string Lines(List<DeadLetter> letters) => string.Concat(letters.Select(letter =>
        $"\nReaction '{letter.Reaction}' gave up on '{letter.Type}' of '{letter.Stream}' in attempt {letter.Attempts}: {letter.Error}"));

    /// <summary>A status has only the text of its error. A wait fails with the cause too, unless it waits for another stream.</summary>
    private async Task<DaybookException> ErrorOfAsync(ProjectionStatus parked)
    {
        var position = new Position(parked.Partition, parked.Checkpoint);
        var wait = book.Book.Projections.WaitForAsync(parked.Projection.Name, position).AsTask();
        await book.RestAsync();
        return wait.Exception?.InnerException as DaybookException ?? new DaybookException(ErrorCode.PoisonEvent, $"{parked.Error}");
    }
}
