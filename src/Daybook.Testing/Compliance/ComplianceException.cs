namespace Daybook.Testing.Compliance;

/// <summary>
/// The exception thrown when an implementation of a Daybook interface, such as a custom store, fails a contract test. The message names the
/// check and what went wrong.
/// </summary>
public sealed class ComplianceException(string message) : Exception(message);
