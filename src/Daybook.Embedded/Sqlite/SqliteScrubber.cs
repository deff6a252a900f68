using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// Removes the traces of deleted rows after a projection has dealt with a forgotten subject. <c>secure_delete</c> overwrites a deleted row,
/// but not its earlier versions in the write-ahead log, nor the copies that splitting a page leaves in its unused part.
/// </summary>
/// <param name="options">The options of the file.</param>
internal sealed class SqliteScrubber(SqliteProjectionOptions options)
{
    /// <summary>A larger file is not rewritten, because all projections wait meanwhile.</summary>
    private const long MostRewrittenBytes = 32 * 1024 * 1024;

    private const int ReaderWaitMilliseconds = 500;

    private volatile bool _isUnfinished;

    /// <summary>Whether a reader has kept the log from being emptied.</summary>
    internal bool IsUnfinished => _isUnfinished;

    /// <param name="writer">The writing connection, outside a transaction.</param>
    /// <param name="rewrites">Whether to rewrite the file if it is small.</param>
    /// <param name="anySize">Whether to rewrite a large one too.</param>
    /// <exception cref="SqliteException">The file cannot be written.</exception>
    internal void Run(SqliteSession writer, bool rewrites, bool anySize)
    {
        var wait = _isUnfinished ? 0 : ReaderWaitMilliseconds;
        _isUnfinished = true;
        if (rewrites && (anySize || writer.Scalar("PRAGMA page_count") * writer.Scalar("PRAGMA page_size") <= MostRewrittenBytes))
            writer.Execute("VACUUM");
        writer.Execute($"PRAGMA busy_timeout = {wait}");
        try
        {
            _isUnfinished = writer.Scalar("PRAGMA wal_checkpoint(TRUNCATE)") != 0;
        }
        finally
        {
            writer.Execute($"PRAGMA busy_timeout = {(int)options.BusyTimeout.TotalMilliseconds}");
        }
    }
}
