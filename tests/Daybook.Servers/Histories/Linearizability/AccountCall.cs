namespace Daybook.Servers.Histories.Linearizability;

/// <summary>
/// A request to a sample bank account in a consistency test. A positive amount deposits, a negative amount withdraws, and zero reads the
/// balance.
/// </summary>
/// <param name="Account">The name of the bank account to read or change.</param>
/// <param name="Amount">The amount to deposit (positive) or withdraw (negative). Zero only reads the balance.</param>
public readonly record struct AccountCall(string Account, decimal Amount)
{
    /// <inheritdoc />
    public override string ToString() => Amount == 0 ? $"balance of {Account}" : $"{Account} {Amount:+0.##;-0.##}";
}

/// <summary>
/// The response of a sample bank account in a consistency test: whether it accepted the request, and its balance afterwards.
/// </summary>
/// <param name="Accepted">Whether the sample bank account accepted the request. It is false if a withdrawal exceeded the balance.</param>
/// <param name="Balance">The balance after the call. It is unchanged if the call was rejected.</param>
public readonly record struct AccountReturn(bool Accepted, decimal Balance)
{
    /// <inheritdoc />
    public override string ToString() => Accepted ? $"{Balance}" : $"rejected at {Balance}";
}
