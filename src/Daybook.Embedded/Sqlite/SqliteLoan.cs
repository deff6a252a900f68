using Daybook.Projections;

namespace Daybook.Embedded.Sqlite;

/// <summary>Shows readers the <see cref="IComputedProjection.FormerVersion"/> until the version that replaces it has caught up, and is
/// level with it. A loan that has ended never begins again. Thread-safe.</summary>
/// <param name="borrower">The new version.</param>
/// <param name="former">The writer of the former one.</param>
internal sealed class SqliteLoan(ProjectionId borrower, SqliteWriter former)
{
    private readonly Lock _lock = new();
    private volatile bool _hasBegun;
    private volatile bool _hasEnded;

    /// <summary>Whether this process may use the former version's table, which must then stay.</summary>
    internal bool HasBegun => _hasBegun;

    /// <summary>The former version while readers see it; otherwise null.</summary>
    internal SqliteWriter? Lent => _hasBegun && !_hasEnded ? former : null;

    internal bool HasLent(ProjectionId version) => _hasBegun && version == former.Projection;

    /// <summary>Reads the checkpoints of all versions, and begins or ends the loan. The lock keeps a later read from reporting a loan that
    /// an earlier one is about to end.</summary>
    internal List<VersionCheckpoint> ReadVersions(SqliteSession session)
    {
        if (_hasEnded)
            return SqliteVersions.Read(session, borrower.Name);
        lock (_lock)
        {
            var all = SqliteVersions.Read(session, borrower.Name);
            var old = all.FindAll(each => each.Projection == former.Projection);
            var own = all.Where(each => each.Projection == borrower && each.HasCaughtUp).ToDictionary(each => each.Partition);
            _hasEnded |= old.TrueForAll(each => own.TryGetValue(each.Partition, out var mine) && Replaces(mine, each))
                || former.IsLost(session);
            _hasBegun |= !_hasEnded;
            return _hasEnded ? all : all.ConvertAll(each => each with { IsLent = each.Projection == former.Projection });
        }
    }

    /// <summary>Only what readers may have seen in this process counts.</summary>
    private bool Replaces(VersionCheckpoint own, VersionCheckpoint old) => !_hasBegun || own.Next >= old.Next || own.Book != old.Book;
}
