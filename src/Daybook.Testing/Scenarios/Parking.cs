namespace Daybook.Testing.Scenarios;

/// <summary>Compares how a projection or a reaction ended with what a scenario expects.</summary>
internal static class Parking
{
    /// <param name="what">The projection or reaction, as a sentence begins with it.</param>
    /// <param name="expected">A part of the message with which it should have been parked; null when it should not.</param>
    /// <param name="actual">Why it was parked; null when it was not.</param>
    /// <exception cref="ScenarioException">They differ; the message shows the line of the application that failed.</exception>
    public static void Check(string what, string? expected, DaybookException? actual)
    {
        if (expected is null && actual is null)
            return;
        if (expected is null)
            throw new ScenarioException($"{what} was parked: {actual!.Message}{UserCode.LineOf(actual)}", actual);
        if (actual is null)
            throw new ScenarioException($"{what} should have been parked with '{expected}', but it handled every event.");
        if (!actual.Message.Contains(expected, StringComparison.Ordinal))
            throw new ScenarioException(
                $"{what} should have been parked with '{expected}', but was parked with: {actual.Message}{UserCode.LineOf(actual)}",
                actual);
    }
}
