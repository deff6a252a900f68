using System.Collections.Concurrent;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Daybook.Scheduling;
using Npgsql;

namespace Daybook.Postgres.Builds;

/// <summary>How far each shadow may fold, so that it ends where the build it is compared with was. Read from the schema; limits only
/// rise.</summary>
internal sealed class ShadowLimits(Scheduler scheduler)
{
    private readonly ConcurrentDictionary<(ProjectionId, int, PartitionId), ShadowLimit> _limits = new();

    internal async Task ReadAsync(NpgsqlConnection connection, SchemaName schema, CancellationToken cancellationToken)
    {
        await using var command = connection.Command(
            $"select projection, version, build, partition, stop_at from {schema}.checkpoints where stop_at is not null");
        await using var rows = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        while (await rows.ReadAsync(cancellationToken).ConfigureAwait(false))
            Of(new ProjectionId(rows.GetString(0), rows.GetInt32(1)), rows.GetInt32(2), new PartitionId(rows.GetInt32(3)))
                .Raise(new JournalOffset(rows.GetInt64(4)));
        foreach (var limit in _limits.Values) // only now, because an ordered shadow does not wait for a partition at its limit
            limit.Announce();
    }

    internal Func<IEventFeed, IEventFeed> FeedOf(BuildKey build) =>
        feed => new BoundedFeed(feed, Of(build.Projection, build.Number, feed.Partition));

    private ShadowLimit Of(ProjectionId projection, int build, PartitionId partition) =>
        _limits.GetOrAdd((projection, build, partition), _ => new ShadowLimit(scheduler));
}

/// <summary>An offset that only rises, and that callers can wait for.</summary>
internal sealed class ShadowLimit(Scheduler scheduler)
{
    private readonly Signal _raised = new(scheduler);
    private long _offset;

    internal JournalOffset Offset => new(Interlocked.Read(ref _offset));

    /// <summary>Only the supervisor of the builds calls it.</summary>
    internal void Raise(JournalOffset offset) => Interlocked.Exchange(ref _offset, Math.Max(offset.Value, Offset.Value));

    internal void Announce() => _raised.Raise();

    internal ValueTask PassedAsync(JournalOffset offset, CancellationToken cancellationToken) =>
        _raised.WaitForAsync(() => Offset > offset, cancellationToken);
}

/// <summary>A feed that ends at a limit.</summary>
internal sealed class BoundedFeed(IEventFeed feed, ShadowLimit limit) : IEventFeed
{
    public PartitionId Partition => feed.Partition;

    public Epoch Epoch => feed.Epoch;

    public JournalOffset Head => feed.Head < limit.Offset ? feed.Head : limit.Offset;

    public async ValueTask<FeedBatch> ReadAsync(JournalOffset from, int maxRecords, CancellationToken cancellationToken = default)
    {
        await limit.PassedAsync(from, cancellationToken).ConfigureAwait(false);
        var end = limit.Offset;
        var batch = await feed.ReadAsync(from, maxRecords, cancellationToken).ConfigureAwait(false);
        return batch.Next <= end ? batch : new FeedBatch(batch.First, end, [.. batch.Events.Where(e => e.Position.Offset < end)]);
    }
}
