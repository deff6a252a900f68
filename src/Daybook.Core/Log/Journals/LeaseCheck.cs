using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Keeps the holder of an expired lease from fencing its successor (invariant F5).</summary>
internal static class LeaseCheck
{
    /// <summary>
    /// Call this after reading a record and before the compare-and-set that claims it. If the lease is valid here, any successor claims the
    /// record after that read. So the compare-and-set either comes first or fails, however long this process is paused.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the lease is lost or suspended.</exception>
    public static void ThrowIfInvalid(ILease lease)
    {
        if (!lease.IsValid)
            throw new DaybookException(ErrorCode.NotOwner,
                $"The lease '{lease.Name}' is not valid: this process was paused or lost contact with its coordinator, and another one " +
                "may hold the lease now. Try again.");
    }
}
