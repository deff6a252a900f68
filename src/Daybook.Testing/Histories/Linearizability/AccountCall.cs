namespace Daybook.Testing.Histories.Linearizability;

/// <summary>A call to an account that may not be overdrawn: a positive amount deposits, a negative one withdraws, zero reads.</summary>
/// <param name="Account">Which account.</param>
/// <param name="Amount">What to add to the balance.</param>
public readonly record struct AccountCall(string Account, decimal Amount)
{
    /// <inheritdoc />
    public override string ToString() => Amount == 0 ? $"balance of {Account}" : $"{Account} {Amount:+0.##;-0.##}";
}

/// <summary>The result of a call to an account.</summary>
/// <param name="Accepted">False if a withdrawal exceeded the balance.</param>
/// <param name="Balance">The balance after the call. It is unchanged if the call was rejected.</param>
public readonly record struct AccountReturn(bool Accepted, decimal Balance)
{
    /// <inheritdoc />
    public override string ToString() => Accepted ? $"{Balance}" : $"rejected at {Balance}";
}
