using Daybook.Core.Operations;

namespace Daybook.Cli.Projections;

/// <summary>The projections and reactions of a book, operated through one of its nodes.</summary>
/// <param name="node">The node.</param>
/// <param name="output">Receives what was done.</param>
internal sealed class NodeProjections(BookOperations node, TextWriter output) : IAsyncDisposable
{
    /// <summary>What runs on each partition.</summary>
    public Task<IReadOnlyList<ProjectionRun>> RunsAsync(CancellationToken cancellationToken) =>
        node.QueryAsync<IReadOnlyList<ProjectionRun>>(cancellationToken);

    /// <summary>Tries again the event that a projection is parked at.</summary>
    /// <param name="name">The projection.</param>
    /// <param name="partition">Where; null for wherever it is parked.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task RetryAsync(string name, int? partition, CancellationToken cancellationToken) =>
        ResumeAsync(name, partition, null, cancellationToken);

    /// <summary>Leaves out the event that a projection is parked at.</summary>
    public Task SkipAsync(string name, Position position, CancellationToken cancellationToken) =>
        ResumeAsync(name, position.Partition.Value, position.Offset.Value, cancellationToken);

    /// <summary>Orders a new build of a projection, which is shown once it has caught up.</summary>
    public async Task RebuildAsync(string projection, CancellationToken cancellationToken)
    {
        await node.RebuildAsync(projection, cancellationToken).ConfigureAwait(false);
        await output.WriteLineAsync($"A new build of {projection} is being filled. 'projections status' shows its progress.")
            .ConfigureAwait(false);
    }

    /// <summary>Accepts that a projection lacks deleted events.</summary>
    public async Task AcceptAsync(string projection, CancellationToken cancellationToken)
    {
        await node.AcceptIncompleteAsync(projection, cancellationToken).ConfigureAwait(false);
        await output.WriteLineAsync($"This version of {projection} continues without the deleted events.").ConfigureAwait(false);
    }

    /// <summary>Accepts that the current build of a projection lacks its order.</summary>
    public async Task AcceptOrderAsync(string projection, CancellationToken cancellationToken)
    {
        await node.AcceptOrderAsync(projection, cancellationToken).ConfigureAwait(false);
        await output.WriteLineAsync($"This build of {projection} continues in its present order.").ConfigureAwait(false);
    }

    public ValueTask DisposeAsync() => node.DisposeAsync();

    private async Task ResumeAsync(string projection, int? partition, long? skip, CancellationToken cancellationToken)
    {
        var note = await node.ResumeAsync(projection, partition, skip, cancellationToken).ConfigureAwait(false);
        var where = partition is null ? "in all parked partitions" : $"in partition {partition}";
        await output.WriteLineAsync($"{projection} resumed {where}. {note}".TrimEnd()).ConfigureAwait(false);
    }
}
