using System.Diagnostics.CodeAnalysis;
using Daybook.Files;
using Daybook.Jobs;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// The file and its connections: one that writes, and as many that read as there are concurrent readers. The journals are the truth, so
/// <c>synchronous = NORMAL</c>: a power loss may take back the last transactions, rows and checkpoints together, and they are done again.
/// </summary>
internal sealed class SqliteDatabase : IAsyncDisposable
{
    private readonly SqliteProjectionOptions _options;
    private readonly Lock _lock = new();
    private readonly Stack<SqliteSession> _readers = new();
    private readonly SqliteScrubber _scrubber;
    private SqliteSession? _writer;
    private volatile SqliteFiles? _files;
    private volatile int _generation;
    private bool _knowsLog;
    private bool _closed;

    internal SqliteDatabase(SqliteProjectionOptions options)
    {
        _options = options;
        _scrubber = new SqliteScrubber(options);
        Path = options.Path;
        Jobs = new JobSupervisor(options.Scheduler, TimeProvider.System);
        Writes = new SqliteWriteQueue(this, options.MaxGroup, options.Scheduler);
    }

    internal string Path { get; }

    internal JobSupervisor Jobs { get; }

    internal SqliteWriteQueue Writes { get; }

    /// <summary>The book that checkpoints belong to; null where none was named, and then nothing is checked.</summary>
    internal string? Book { get; set; }

    /// <summary>Whether an older format stays until <see cref="Book"/> is set, so that a refused start locks no release out.</summary>
    internal bool AwaitsBook { get; set; }

    /// <summary>False before the first write, and after the file was deleted or replaced. The next write opens the path again.</summary>
    internal bool IsOpen => _files is { IsReplaced: false };

    /// <summary>How often the file has been found deleted or replaced.</summary>
    internal int Generation => _generation;

    /// <summary>A number that changes with the file and with its tables; -1 if the file cannot be read.</summary>
    internal long ReadLayout()
    {
        SqliteSession? session = null;
        try
        {
            if (!IsOpen)
                return -1;
            session = Rent();
            var read = session["PRAGMA schema_version"];
            var version = read.Step() ? read.Int64(0) : 0;
            read.Reset();
            return ((long)session.Generation << 32) + version;
        }
        catch (Exception error) when (error is SqliteException or DaybookException)
        {
            return -1; // the read reports why
        }
        finally
        {
            if (session is not null)
                Return(session);
        }
    }

    /// <summary>Opens a write transaction; only the queue calls this, one at a time.</summary>
    internal SqliteTransactionScope Begin()
    {
        EnsureWriter();
        _writer["BEGIN IMMEDIATE"].Run();
        if (!_knowsLog) // a new connection has a log only from its first transaction on
            (_files, _knowsLog) = (new SqliteFiles(Path), true);
        return new SqliteTransactionScope(_writer);
    }

    /// <summary>Commits the open transaction.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the file was deleted or replaced meanwhile.</exception>
    internal void Commit()
    {
        _writer!["COMMIT"].Run();
        if (!IsOpen)
            throw new DaybookException(ErrorCode.Unavailable, $"The read model database '{Path}' was deleted or replaced during a write.");
    }

    /// <summary>Takes the open transaction back. A connection that cannot even do that is closed; the next work opens another.</summary>
    internal void Rollback()
    {
        try
        {
            _writer?.Rollback();
        }
        catch (SqliteException)
        {
            CloseWriter();
        }
    }

    /// <summary>Takes a reading connection; give it back with <see cref="Return"/>.</summary>
    internal SqliteSession Rent()
    {
        var generation = _generation;
        lock (_lock)
        {
            if (_closed)
                throw SqliteErrors.Closed(Path);
            if (_readers.TryPop(out var idle))
                return idle;
        }
        return new SqliteSession(_options, SqliteOpenMode.ReadOnly) { Generation = generation };
    }

    internal void Return(SqliteSession reader)
    {
        lock (_lock)
        {
            if (!_closed && reader.Generation == _generation)
            {
                _readers.Push(reader);
                return;
            }
        }
        reader.Dispose();
    }

    /// <summary>Makes everything committed so far safe from a power loss: one transaction that syncs the write-ahead log.</summary>
    internal ValueTask FlushAsync() => Writes.WhenIdleAsync(Flush);

    /// <summary>Removes the traces of deleted rows if that is needed, or if an earlier attempt has not finished.</summary>
    /// <param name="isNeeded">Whether the last transaction may have deleted personal data.</param>
    /// <param name="rewrites">Whether it deleted single rows, which can have copies in the pages that stay.</param>
    internal ValueTask ScrubAsync(bool isNeeded, bool rewrites) =>
        isNeeded || _scrubber.IsUnfinished ? Writes.WhenIdleAsync(() => Scrub(rewrites, anySize: false)) : default;

    /// <summary>Removes the traces of deleted rows from a file of any size. All other writes wait meanwhile.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: a reader keeps them in the write-ahead log.</exception>
    internal async ValueTask PurgeAsync()
    {
        await Writes.WhenIdleAsync(() => Scrub(rewrites: false, anySize: false)).ConfigureAwait(false);
        if (!_scrubber.IsUnfinished) // otherwise each attempt would add a copy of the file to the log
            await Writes.WhenIdleAsync(() => Scrub(rewrites: true, anySize: true)).ConfigureAwait(false);
        if (_scrubber.IsUnfinished)
            throw new DaybookException(ErrorCode.Unavailable,
                $"A reader of '{Path}' keeps deleted rows in its write-ahead log. End that reader's transaction.");
    }

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_closed)
                return;
            _closed = true;
            CloseReaders();
        }
        await Jobs.DisposeAsync().ConfigureAwait(false);
        await Writes.WhenIdleAsync(CloseWriter).ConfigureAwait(false);
    }

    [MemberNotNull(nameof(_writer))]
    private void EnsureWriter()
    {
        lock (_lock)
        {
            if (_closed)
                throw SqliteErrors.Closed(Path);
            if (_files is { IsReplaced: true })
                LeaveFile();
            _writer ??= OpenWriter();
        }
    }

    private void LeaveFile()
    {
        if (_writer is not null)
            _files!.DeleteStaleLog();
        _generation++;
        CloseReaders();
        CloseWriter();
        _files = null;
    }

    private void CloseReaders()
    {
        while (_readers.TryPop(out var reader))
            reader.Dispose();
    }

    /// <summary>Only a commit that changes something syncs the log, and a row set to what it was changes nothing.</summary>
    private void Flush()
    {
        EnsureWriter();
        try
        {
            _writer.Execute("PRAGMA synchronous = FULL");
            _writer.Execute("BEGIN IMMEDIATE");
            _writer.Execute("CREATE TABLE daybook_flush (empty)");
            _writer.Execute("DROP TABLE daybook_flush");
            _writer.Execute("COMMIT");
            _writer.Execute("PRAGMA synchronous = NORMAL");
        }
        catch (SqliteException error)
        {
            CloseWriter();
            throw SqliteErrors.From(error, Path);
        }
    }

    private void Scrub(bool rewrites, bool anySize)
    {
        try
        {
            if (_writer is { } writer)
                _scrubber.Run(writer, rewrites, anySize);
        }
        catch (SqliteException error)
        {
            CloseWriter();
            throw SqliteErrors.From(error, Path);
        }
    }

    private void CloseWriter()
    {
        _writer?.Dispose();
        (_writer, _knowsLog) = (null, false);
    }

    private SqliteSession OpenWriter()
    {
        CreateFolder();
        var session = new SqliteSession(_options, SqliteOpenMode.ReadWriteCreate);
        try
        {
            session.Execute("PRAGMA fullfsync = ON"); // on macOS, fsync leaves the data in the drive's cache
            SqliteSchema.Prepare(session, Path, mayMigrate: !AwaitsBook || Book is not null);
            if (session.ScalarText("PRAGMA journal_mode = WAL") != "wal")
                throw new DaybookException(ErrorCode.StoreFailed,
                    $"The file system of the read model database '{Path}' does not support SQLite's write-ahead log.");
            session.Execute("PRAGMA synchronous = NORMAL");
            session.Execute("PRAGMA secure_delete = ON");
            session.Execute("PRAGMA wal_autocheckpoint = 4096");
            session.Execute("PRAGMA journal_size_limit = 67108864");
            session.Execute("PRAGMA cache_size = -32768");
            return session;
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    private void CreateFolder()
    {
        var folder = System.IO.Path.GetDirectoryName(System.IO.Path.GetFullPath(Path));
        if (_generation > 0 && !Directory.Exists(folder)) // it may have been moved or unmounted, and come back
            throw new DaybookException(ErrorCode.Unavailable, $"The folder of the read model database '{Path}' is gone.");
        try
        {
            if (folder is not null)
                new PhysicalFileSystem().CreateDirectory(folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new DaybookException(ErrorCode.StoreFailed,
                $"The folder of the read model database '{Path}' cannot be created: {error.Message}", error);
        }
    }
}
