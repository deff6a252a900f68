using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>The checkpoints of one version of a projection, and what it skipped. The transaction that reads a row holds the file,
/// so nothing comes between.</summary>
internal sealed class SqliteCheckpoints(ProjectionId projection, SqliteDatabase database)
{
    private const string Row = "projection = ?1 AND version = ?2 AND partition = ?3";

    private readonly CheckpointRules _rules = new(projection);

    /// <summary>Raises the epoch and returns the checkpoint; where there is none yet it becomes <paramref name="first"/> (invariant
    /// F2).</summary>
    internal JournalOffset Claim(SqliteSession session, PartitionId partition, Epoch epoch, JournalOffset first = default)
    {
        CheckBook(session);
        var found = Read(session, partition) ?? new SqliteCheckpoint(first, epoch, false, null);
        _rules.CheckClaim(partition, epoch, found.Epoch);
        Write(session, partition, found with { Epoch = epoch, Book = found.Book ?? database.Book });
        return found.Next;
    }

    /// <summary>The checkpoint as it is in the open transaction, claimed by an epoch.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>: another epoch has claimed it, or none has.</exception>
    internal SqliteCheckpoint Claimed(SqliteSession session, PartitionId partition, Epoch epoch)
    {
        var found = Read(session, partition);
        _rules.CheckOwner(partition, epoch, found?.Epoch);
        return found!;
    }

    /// <summary>Whether a batch has records that are not applied yet.</summary>
    /// <param name="session">The open transaction.</param>
    /// <param name="batch">The batch.</param>
    /// <param name="next">The checkpoint: the first of them.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.StaleEpoch"/>, or <see cref="ErrorCode.VersionMismatch"/>: it starts behind
    /// the checkpoint.</exception>
    internal bool IsNew(SqliteSession session, ProjectionBatch batch, out JournalOffset next)
    {
        var found = Read(session, batch.Partition);
        next = found?.Next ?? default;
        return _rules.CheckBatch(batch, found?.Epoch, next);
    }

    /// <summary>The first offset that is not applied; 0 if there is no checkpoint.</summary>
    internal JournalOffset Next(SqliteSession session, PartitionId partition) => Read(session, partition)?.Next ?? default;

    /// <summary>For a writer that has claimed the partition. Unless a later epoch has it now, any other row means lost commits.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: claim the partition again.</exception>
    internal void CheckNotRolledBack(SqliteSession session, PartitionId partition, Epoch epoch, JournalOffset next)
    {
        if (Read(session, partition) is not { } found || found.Epoch < epoch || (found.Epoch == epoch && found.Next < next))
            throw new DaybookException(ErrorCode.VersionMismatch,
                $"The read model database '{database.Path}' has lost the checkpoint of {projection.Name} on partition {partition}.");
    }

    /// <summary>Whether this version was ever started, on whichever partition.</summary>
    internal bool HasStarted(SqliteSession session)
    {
        var read = session["SELECT 1 FROM daybook_checkpoints WHERE projection = ?1 AND version = ?2 LIMIT 1"].Bind(1, projection.Name)
            .Bind(2, projection.Version);
        var any = read.Step();
        read.Reset();
        return any;
    }

    /// <summary>Moves the checkpoint on from where it was read, and records what the batch skips.</summary>
    internal void Advance(SqliteSession session, ProjectionBatch batch, JournalOffset from)
    {
        var found = Claimed(session, batch.Partition, batch.Epoch);
        _rules.CheckAdvance(batch.Partition, batch.Epoch, from, found.Epoch, found.Next);
        foreach (var skipped in batch.Skipped)
            Skip(session, skipped);
        Write(session, batch.Partition, found with { Next = batch.Next });
    }

    /// <summary>Lets every later claim find another book's checkpoint.</summary>
    internal void Disown(SqliteSession session, PartitionId partition, Epoch epoch, JournalOffset head)
    {
        var found = Claimed(session, partition, epoch);
        Write(session, partition, found with { Book = ProjectionErrors.LostFrom(found.Book, head) });
    }

    /// <summary>Gives an existing checkpoint to a book's new id.</summary>
    internal void Relabel(SqliteSession session, PartitionId partition, Guid book) =>
        Write(session, partition, Read(session, partition)! with { Book = book.ToString() });

    internal void MarkCaughtUp(SqliteSession session, PartitionId partition, Epoch epoch)
    {
        var found = Claimed(session, partition, epoch);
        if (!found.CaughtUp)
            Write(session, partition, found with { CaughtUp = true });
    }

    internal void Skip(SqliteSession session, RecordedEvent skipped) =>
        At(session, skipped.Position.Partition,
            "INSERT OR IGNORE INTO daybook_skips (projection, version, partition, position, stream, stream_version, event) VALUES (?1, " +
            "?2, ?3, ?4, ?5, ?6, ?7)")
            .Bind(4, skipped.Position.Offset.Value).Bind(5, skipped.Stream.Value).Bind(6, skipped.Version.Value).Bind(7, skipped.Type)
            .Run();

    internal int Skipped(SqliteSession session, PartitionId partition)
    {
        var count = At(session, partition, $"SELECT count(*) FROM daybook_skips WHERE {Row}");
        var skipped = count.Step() ? (int)count.Int64(0) : 0;
        count.Reset();
        return skipped;
    }

    /// <summary>The versions before this one, when this one has caught up on every partition that any of them has a checkpoint of. A
    /// computed version is a hash, so it counts as earlier than any other, and as later.</summary>
    internal List<long> Outdated(SqliteSession session)
    {
        const string sql =
            """
            WITH older AS (
                SELECT version, partition FROM daybook_checkpoints
                WHERE projection = ?1 AND version <> ?2 AND (version < ?2 OR version >= ?3 OR ?2 >= ?3))
            SELECT DISTINCT version FROM older WHERE NOT EXISTS (
                SELECT 1 FROM older AS other WHERE NOT EXISTS (
                    SELECT 1 FROM daybook_checkpoints AS mine
                    WHERE mine.projection = ?1 AND mine.version = ?2 AND mine.partition = other.partition AND mine.caught_up = 1))
            """;
        var versions = new List<long>();
        var read = session[sql].Bind(1, projection.Name).Bind(2, projection.Version).Bind(3, ComputedProjections.LeastVersion);
        while (read.Step())
            versions.Add(read.Int64(0));
        return versions;
    }

    /// <summary>Sets every partition back to its first event. Claims stay, and so does a partition that has nothing to repeat.</summary>
    internal void Rewind(SqliteSession session)
    {
        var stored = SqliteVersions.Read(session, projection.Name);
        foreach (var each in stored.Where(each => each.Projection == projection && each.Next.Value > 0))
            Write(session, each.Partition, new SqliteCheckpoint(default, each.Epoch, CaughtUp: false, each.Book));
        session["DELETE FROM daybook_skips WHERE projection = ?1 AND version = ?2"].Bind(1, projection.Name).Bind(2, projection.Version)
            .Run();
    }

    internal void Remove(SqliteSession session, long version)
    {
        foreach (var table in (string[])["daybook_checkpoints", "daybook_skips"])
            session[$"DELETE FROM {table} WHERE projection = ?1 AND version = ?2"].Bind(1, projection.Name).Bind(2, version).Run();
    }

    /// <summary>Rows of another book, on whichever partition, are in the same table of documents.</summary>
    private void CheckBook(SqliteSession session)
    {
        if (database.Book is not { } book)
            return;
        var read = session["SELECT book FROM daybook_checkpoints WHERE projection = ?1 AND version = ?2 AND book <> ?3 LIMIT 1"]
            .Bind(1, projection.Name).Bind(2, projection.Version).Bind(3, book);
        var other = read.Step() ? read.Text(0) : null;
        read.Reset();
        if (other is not null)
            throw ProjectionErrors.OtherBook(projection, $"'{database.Path}'", other, book, "move that file away");
    }

    private SqliteCheckpoint? Read(SqliteSession session, PartitionId partition)
    {
        var read = At(session, partition, $"SELECT {SqliteCheckpoint.Columns} FROM daybook_checkpoints WHERE {Row}");
        if (!read.Step())
            return null;
        var (found, isSound) = SqliteCheckpoint.Of(read, 0, projection.Name, projection.Version, partition.Value);
        read.Reset();
        return isSound
            ? found
            : throw SqliteErrors.Corrupted(database.Path,
                $"holds a checkpoint of projection {projection} on partition {partition} that does not match its checksum");
    }

    private void Write(SqliteSession session, PartitionId partition, SqliteCheckpoint checkpoint)
    {
        var write = At(session, partition,
            $"""
            INSERT INTO daybook_checkpoints (projection, version, partition, {SqliteCheckpoint.Columns})
            VALUES (?1, ?2, ?3, ?4, ?5, ?6, nullif(?7, ''), ?8)
            ON CONFLICT DO UPDATE SET next_offset = excluded.next_offset, epoch = excluded.epoch, caught_up = excluded.caught_up,
                book = excluded.book, checksum = excluded.checksum
            """);
        write.Bind(4, checkpoint.Next.Value).Bind(5, checkpoint.Epoch.Value).Bind(6, checkpoint.CaughtUp ? 1 : 0)
            .Bind(7, checkpoint.Book ?? "")
            .Bind(8, checkpoint.Checksum(projection.Name, projection.Version, partition.Value)).Run();
    }

    private SqliteStatement At(SqliteSession session, PartitionId partition, string sql) =>
        session[sql].Bind(1, projection.Name).Bind(2, projection.Version).Bind(3, partition.Value);
}
