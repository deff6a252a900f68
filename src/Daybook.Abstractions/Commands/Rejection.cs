namespace Daybook;

/// <summary>
/// A decision that rejects a command, created by <see cref="Decision.Reject"/>. It converts implicitly to any
/// <see cref="Decision{TResult}"/>.
/// </summary>
public sealed class Rejection : Decision
{
    internal Rejection(string reason, string? detail)
    {
        WellFormed.Check(reason, "The reason of a rejection");
        WellFormed.Check(detail ?? "", "The detail of a rejection");
        (Reason, Detail) = (reason, detail);
    }

    /// <inheritdoc/>
    public override string Reason { get; }

    /// <inheritdoc/>
    public override string? Detail { get; }
}
