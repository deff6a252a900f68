namespace Daybook.Testing.Simulation;

/// <summary>
/// The exception thrown when a simulation fails, cannot continue or would not be repeatable. The message names the cause.
/// </summary>
public sealed class SimulationException(string message, Exception? inner = null) : Exception(message, inner);
