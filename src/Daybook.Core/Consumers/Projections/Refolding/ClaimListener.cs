using Daybook.Core.Log;

namespace Daybook.Projections;

/// <summary>Is awaited before a build claims a partition.</summary>
/// <param name="build">The build.</param>
/// <param name="removals">The book's removals before its first claim in this process; otherwise null.</param>
/// <param name="cancellationToken">Stops waiting.</param>
internal delegate ValueTask ClaimListener(HostedBuild build, RemovalNumbers? removals, CancellationToken cancellationToken);
