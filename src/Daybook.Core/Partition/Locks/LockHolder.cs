using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Who holds a stream's lock or waits for it: a request or a transaction's branch. The default value is nobody.</summary>
internal readonly struct LockHolder
{
    private LockHolder(Request? request, Branch? branch) => (Request, Branch) = (request, branch);

    public Request? Request { get; }

    public Branch? Branch { get; }

    public bool IsNobody => Request is null && Branch is null;

    /// <summary>Whether it is a command that was shed, or the branch of a transaction that has ended.</summary>
    public bool HasGivenUp => Branch is { IsReleased: true } || Request is WriteRequest { Wait.IsWithdrawn: true };

    public static implicit operator LockHolder(Request request) => new(request, null);

    public static implicit operator LockHolder(Branch branch) => new(null, branch);

    public bool Is(LockHolder other) => Request == other.Request && Branch == other.Branch;

    /// <summary>A description for operators.</summary>
    public override string ToString() =>
        Branch is not null ? $"transaction {Branch.Id}" : Request is WriteRequest write ? $"command {write.Id}" : "a read";
}

/// <summary>The end of a wait for a stream.</summary>
/// <param name="Holder">Who waited.</param>
/// <param name="Head">The stream.</param>
/// <param name="Refusal">Why it cannot have the stream; null when it holds the lock now.</param>
internal readonly record struct LockGrant(LockHolder Holder, StreamHead Head, DaybookException? Refusal);
