namespace Daybook.Reactions;

/// <summary>Returns only when no other process can own the partition (invariant F4). Until then it waits, or throws.</summary>
internal delegate ValueTask LeaseGuard(CancellationToken cancellationToken);
