namespace Daybook;

/// <summary>The refusal of a command, made by <see cref="Decision.Reject"/>. It stands for a <see cref="Decision{TResult}"/> too, since it
/// has no result.</summary>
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
