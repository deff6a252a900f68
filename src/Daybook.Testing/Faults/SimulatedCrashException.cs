namespace Daybook.Testing.Faults;

/// <summary>The exception thrown by a file operation during or after a simulated crash.</summary>
public sealed class SimulatedCrashException() : IOException("The simulated machine has stopped.");
