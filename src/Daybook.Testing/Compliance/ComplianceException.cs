namespace Daybook.Testing.Compliance;

/// <summary>The exception thrown when a provider violates its contract. The message names the check and the violation.</summary>
public sealed class ComplianceException(string message) : Exception(message);
