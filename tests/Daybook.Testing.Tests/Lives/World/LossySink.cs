using System.Collections.Immutable;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Tests.Lives;

/// <summary>A store of read models and checkpoints that keeps every state it has had, so that it can go back as a database does.</summary>
internal sealed class LossySink : IProjectionSink, ICheckpointSink, IRollbackAwareSink, ITenantSink
{
    private readonly List<Contents> _commits = [new([], [])];

    /// <summary>Whether it cannot be opened.</summary>
    public bool IsDown { get; set; }

    /// <summary>For a seeded fault: the projection whose checkpoints survive a rewind, so that nobody can notice the loss.</summary>
    public string? HidesLossOf { get; set; }

    /// <summary>Is told the name of each projection that applies a batch.</summary>
    public Action<string>? Applying { get; set; }

    /// <summary>Whether it has ever gone back.</summary>
    public bool WasRewound { get; private set; }

    public Contents Now => _commits[^1];

    public ValueTask<IProjectionSink> OpenAsync() =>
        IsDown ? throw new DaybookException(ErrorCode.Unavailable, "The database is down.") : new(this);

    /// <summary>How many commits had part of a transaction, including those that were lost.</summary>
    public int Unbalanced { get; private set; }

    public void Commit(Contents contents)
    {
        _commits.Add(contents);
        Unbalanced += Trial.IsOff(contents) ? 1 : 0;
    }

    /// <summary>Loses all but the first share of its commits.</summary>
    public void Rewind(double share)
    {
        var (kept, hidden) = (1 + (int)(share * (_commits.Count - 1)), Now.Checkpoints.Where(each => each.Key.Id.Name == HidesLossOf));
        var positions = Now.Positions.Where(each => each.Key.Name == HidesLossOf);
        WasRewound = true;
        _commits.RemoveRange(kept, _commits.Count - kept);
        _commits[^1] = Now with { Checkpoints = Now.Checkpoints.SetItems(hidden), Positions = Now.Positions.SetItems(positions) };
    }

    /// <summary>Claims a partition for an epoch.</summary>
    /// <returns>Its checkpoint, which is <paramref name="first"/> if there was none.</returns>
    public JournalOffset Claim(ProjectionId id, PartitionId partition, Epoch epoch, JournalOffset first)
    {
        var (claimed, next) = Now.Checkpoints.GetValueOrDefault((id, partition), (epoch, first));
        new CheckpointRules(id).CheckClaim(partition, epoch, claimed);
        Commit(Now.At(id, partition, epoch, next));
        return next;
    }

    public IProjectionWriter Writer<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new LossyReadModel<TDocument>(this, projection);

    public IReadModel<TDocument> ReadModel<TDocument>(IDocumentProjection<TDocument> projection)
        where TDocument : class => new LossyReadModel<TDocument>(this, projection);

    public ICheckpoints Checkpoints(string name) => new ReactionCheckpoints(this, new ProjectionId(name, 1));

    public ValueTask<IReadOnlyList<JournalOffset>?> ReadCheckpointsAsync(
        IReadOnlyList<CheckpointKey> keys, CancellationToken cancellationToken = default) =>
        new([.. keys.Select(key => Now.Checkpoints.GetValueOrDefault((key.Projection, key.Partition)).Next)]);

    public ValueTask SweepAsync(string prefix, CancellationToken cancellationToken)
    {
        Commit(Now with { Documents = Now.Documents.ToImmutableDictionary(each => each.Key, each => Without(each.Value, prefix)) });
        return ValueTask.CompletedTask;
    }

    public static ImmutableSortedDictionary<string, object> Without(ImmutableSortedDictionary<string, object> documents, string prefix) =>
        documents.RemoveRange(documents.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)));

    internal sealed record Contents(
        ImmutableDictionary<(ProjectionId Id, PartitionId Partition), (Epoch Epoch, JournalOffset Next)> Checkpoints,
        ImmutableDictionary<ProjectionId, ImmutableSortedDictionary<string, object>> Documents)
    {
        /// <summary>The positions of atomic projections and ordered builds.</summary>
        public ImmutableDictionary<ProjectionId, string> Positions { get; init; } = [];

        /// <summary>The number of the last removal that each projection has followed.</summary>
        public ImmutableDictionary<ProjectionId, long> Removals { get; init; } = [];

        public Contents At(ProjectionId id, PartitionId partition, Epoch epoch, JournalOffset next) =>
            this with { Checkpoints = Checkpoints.SetItem((id, partition), (epoch, next)) };
    }

    private sealed class ReactionCheckpoints(LossySink sink, ProjectionId id) : ICheckpoints
    {
        public ValueTask<JournalOffset> StartAsync(
            PartitionId partition, Epoch epoch, JournalOffset first, CancellationToken cancellationToken = default) =>
            new(sink.Claim(id, partition, epoch, first));

        public ValueTask AdvanceAsync(
            PartitionId partition, Epoch epoch, JournalOffset from, JournalOffset next, CancellationToken cancellationToken = default)
        {
            var found = sink.Now.Checkpoints.GetValueOrDefault((id, partition));
            new CheckpointRules(id).CheckClaim(partition, epoch, found.Epoch);
            if (found != (epoch, from))
                throw new DaybookException(ErrorCode.VersionMismatch, $"The database has lost the checkpoint of {id.Name}.");
            sink.Commit(sink.Now.At(id, partition, epoch, next));
            return ValueTask.CompletedTask;
        }

        public ValueTask FlushAsync(CancellationToken cancellationToken = default) => ValueTask.CompletedTask;
    }
}
