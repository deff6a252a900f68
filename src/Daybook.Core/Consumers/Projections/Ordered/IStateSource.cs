using Daybook.Core.Rpc;

namespace Daybook.Projections;

/// <summary>The aggregates whose states are the documents of a read model.</summary>
internal interface IStateSource
{
    /// <summary>What the names of their streams begin with.</summary>
    string Prefix { get; }

    /// <summary>Whether a stream belongs to one of them.</summary>
    bool Has(StreamId stream);

    /// <summary>Returns an event that replaces the document of an aggregate with its current state, and that has its version.</summary>
    /// <param name="owners">Reaches the owners.</param>
    /// <param name="stream">The aggregate.</param>
    /// <param name="isOwned">Whether this process owns it. Another process may run a release with another fold.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    ValueTask<ProjectedEvent> LoadAsync(IPartitionClient owners, StreamId stream, bool isOwned, CancellationToken cancellationToken);
}
