namespace Daybook.Testing.Scenarios;

/// <summary>
/// The exception thrown when a given-when-then test (a scenario) fails or cannot run. The message compares the expected and actual results.
/// </summary>
public sealed class ScenarioException(string message, Exception? inner = null) : Exception(message, inner);
