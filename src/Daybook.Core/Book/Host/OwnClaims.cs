using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>The claims of this process. Every frame and every tick of the route needs them, so they are built only after a change.
/// </summary>
internal sealed class OwnClaims(PartitionRouter router)
{
    private volatile Built? _built;

    /// <summary>The claims of the sole owner of a book.</summary>
    public Claims All { get; } = Claims.Of(router.Map.Count, static _ => Claim.Owning);

    /// <summary>The claims of a process that shares a book with others.</summary>
    public Claims ByPartition
    {
        get
        {
            var changes = router.Changes; // read first, so that a change during the build makes it outdated
            var built = _built;
            if (built is null || built.Changes != changes)
                _built = built = new Built(changes, Claims.Of(router.Map.Count, ClaimTo));
            return built.Claims;
        }
    }

    private Claim ClaimTo(PartitionId partition) =>
        router.Owns(partition) ? Claim.Owning : router.IsStarted(partition) ? Claim.Waiting : Claim.None;

    private sealed record Built(long Changes, Claims Claims);
}
