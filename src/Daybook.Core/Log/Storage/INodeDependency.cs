using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// A store of a feature that all owners share. A node checks it before it takes partitions, and whenever work fails. Without this, a node
/// that lacks the store is still replaced, but only after it has tried to serve.
/// </summary>
internal interface INodeDependency
{
    /// <summary>Completes "It cannot reach its …".</summary>
    string Name { get; }

    /// <summary>Reads something that the book has stored there, so that another instance of the store is noticed too.</summary>
    Task CheckAsync(ICoordinator records, CancellationToken cancellationToken);
}
