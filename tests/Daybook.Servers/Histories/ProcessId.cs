using System.Globalization;

namespace Daybook.Servers.Histories;

/// <summary>Identifies one client in a recorded test history.</summary>
/// <remarks>
/// A client runs at most one operation at a time. After an operation ends with an unknown outcome, the client must continue under a new id.
/// </remarks>
/// <param name="Value">The client's number. A history recorder assigns numbers from 0.</param>
public readonly record struct ProcessId(int Value)
{
    /// <inheritdoc />
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
