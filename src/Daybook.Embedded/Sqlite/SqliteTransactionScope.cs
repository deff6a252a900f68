namespace Daybook.Embedded.Sqlite;

/// <summary>The open write transaction.</summary>
internal sealed class SqliteTransactionScope(SqliteSession session)
{
    internal SqliteSession Session => session;

    /// <summary>Equal in two transactions only if no other connection has changed or replaced the file in between.</summary>
    internal (SqliteSession Session, long Version) Stamp => (session, session.Scalar("PRAGMA data_version"));
}
