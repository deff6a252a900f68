using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Files;
using Daybook.Subjects;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Daybook.Embedded.Subjects;

/// <summary>Stores the encryption keys for personal data in a SQLite file.</summary>
/// <remarks>
/// An erased key is overwritten, and SQLite's journal is removed, before the call returns. Copies of the file still contain the key, so
/// delete them within your erasure deadline.
/// </remarks>
/// <param name="path">The file's path. The file and its folder are created when the first key is stored.</param>
public sealed class SqliteSubjectKeyStore(string path) : ISubjectKeyStore
{
    private const int Format = 1;
    private const int Listed = 1000;
    private const int NeedsRollback = 776; // SQLITE_READONLY_ROLLBACK
    private const string Columns = "SELECT subject, key, forgotten_at FROM subject_keys";
    private const string Create =
        "CREATE TABLE IF NOT EXISTS subject_keys (subject TEXT PRIMARY KEY, key BLOB, forgotten_at INTEGER, number INTEGER UNIQUE) STRICT";

    private readonly string _path = Path.GetFullPath(path);
    private readonly Lock _writing = new();

    /// <inheritdoc/>
    public bool IsShared => false;

    /// <summary>Whether the file is opened without write access.</summary>
    internal bool IsReadOnly { get; init; }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(subjects);
        return new(Look(connection => Find(connection, subjects)));
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(keys);
        return new(Write<IReadOnlyList<SubjectKey>>(connection =>
        {
            foreach (var key in keys)
                Execute(connection, "INSERT INTO subject_keys (subject, key) VALUES ($1, $2) ON CONFLICT DO NOTHING", key.Subject,
                    key.Key.ToArray());
            return Find(connection, [.. keys.Select(key => key.Subject)]);
        }));
    }

    /// <inheritdoc/>
    public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        const string Next = "(SELECT coalesce(max(number), 0) + 1 FROM subject_keys)";
        ArgumentException.ThrowIfNullOrEmpty(subject);
        return new(Write(connection =>
        {
            Execute(connection, $"INSERT INTO subject_keys (subject, forgotten_at, number) VALUES ($1, $2, {Next}) ON CONFLICT DO UPDATE " +
                $"SET key = NULL, forgotten_at = $2, number = {Next} WHERE forgotten_at IS NULL", subject, at.UtcTicks);
            return Find(connection, [subject])[0];
        }));
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default)
    {
        const string Named = "subject IN (SELECT value FROM json_each($1))";
        ArgumentNullException.ThrowIfNull(subjects);
        var names = JsonSerializer.Serialize([.. subjects], SubjectsJson.Default.StringArray);
        Write(connection =>
        {
            Execute(connection, $"DELETE FROM subject_keys WHERE number IS NULL AND {Named}", names);
            Execute(connection, $"UPDATE subject_keys SET subject = $2 || number WHERE {Named}", names, SubjectKey.DeletedPrefix);
            // Splitting a page leaves copies of rows in its unused part. Pages that are freed as a whole are overwritten.
            Execute(connection, "CREATE TABLE kept AS SELECT * FROM subject_keys; DROP TABLE subject_keys");
            Execute(connection, $"{Create}; INSERT INTO subject_keys SELECT * FROM kept; DROP TABLE kept");
            return true;
        });
        return default;
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default) =>
        new(Look(connection => Read(connection, $"{Columns} WHERE subject > $1 ORDER BY subject LIMIT {Listed}", after)));

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default) =>
        new(Look(connection => Read(connection, $"{Columns} WHERE number > $1 ORDER BY number", after)));

    private static List<SubjectKey> Find(SqliteConnection connection, IReadOnlyCollection<string> subjects) =>
        Read(connection, $"{Columns} WHERE subject IN (SELECT value FROM json_each($1))",
            JsonSerializer.Serialize([.. subjects], SubjectsJson.Default.StringArray));

    private static List<SubjectKey> Read(SqliteConnection connection, string sql, object parameter)
    {
        using var command = Command(connection, sql, parameter);
        using var reader = command.ExecuteReader();
        var keys = new List<SubjectKey>();
        while (reader.Read())
            keys.Add(reader.IsDBNull(2)
                ? new SubjectKey(reader.GetString(0), reader.GetFieldValue<byte[]>(1))
                : new SubjectKey(reader.GetString(0), default, new DateTimeOffset(reader.GetInt64(2), TimeSpan.Zero)));
        return keys;
    }

    private static void Execute(SqliteConnection connection, string sql, params object[] parameters)
    {
        using var command = Command(connection, sql, parameters);
        command.ExecuteNonQuery();
    }

    private static SqliteCommand Command(SqliteConnection connection, string sql, params object[] parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (index, value) in parameters.Index())
            command.Parameters.AddWithValue($"${index + 1}", value);
        return command;
    }

    /// <summary>Reads. The file may be there before the first key is, and has no format then.</summary>
    private IReadOnlyList<SubjectKey> Look(Func<SqliteConnection, IReadOnlyList<SubjectKey>> read)
    {
        try
        {
            return File.Exists(_path) ? Run("BEGIN", (connection, format) => format == 0 ? [] : read(connection)) : [];
        }
        catch (DaybookException e) when (IsReadOnly && e.InnerException is SqliteException { SqliteExtendedErrorCode: NeedsRollback })
        {
            return LookAtCopy(read);
        }
    }

    /// <summary>After a crash during a write, SQLite must roll the file back before it reads it. A private copy is rolled back
    /// instead.</summary>
    private IReadOnlyList<SubjectKey> LookAtCopy(Func<SqliteConnection, IReadOnlyList<SubjectKey>> read)
    {
        var folder = Directory.CreateTempSubdirectory("daybook-keys-");
        try
        {
            var copy = Path.Combine(folder.FullName, "keys.db");
            FileRetry.Copy($"{_path}-journal", $"{copy}-journal");
            FileRetry.Copy(_path, copy);
            return new SqliteSubjectKeyStore(copy).Look(read);
        }
        finally
        {
            folder.DeleteWithRetry();
        }
    }

    private T Write<T>(Func<SqliteConnection, T> write)
    {
        lock (_writing)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_path)!);
            return Run("BEGIN IMMEDIATE", (connection, _) =>
            {
                Execute(connection, Create);
                Execute(connection, $"PRAGMA user_version = {Format}");
                return write(connection);
            });
        }
    }

    /// <summary>Runs in one transaction from the format on. Between two, SQLite may look for the table in what it knew of the file before,
    /// and not find it.</summary>
    private T Run<T>(string begin, Func<SqliteConnection, long, T> run)
    {
        try
        {
            var mode = IsReadOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWriteCreate;
            using var connection = new SqliteConnection(
                new SqliteConnectionStringBuilder { DataSource = _path, Mode = mode, Pooling = false }.ConnectionString);
            connection.Open();
            Execute(connection,
                "PRAGMA fullfsync = ON; PRAGMA journal_mode = DELETE; PRAGMA synchronous = EXTRA; PRAGMA secure_delete = ON");
            Execute(connection, begin);
            using var version = Command(connection, "PRAGMA user_version");
            var format = (long)version.ExecuteScalar()!;
            if (format > Format)
                throw new DaybookException(ErrorCode.NewerFormat,
                    $"The keys in '{_path}' have format {format}; this version of Daybook supports up to {Format}.");
            var result = run(connection, format);
            Execute(connection, "COMMIT");
            return result;
        }
        catch (SqliteException e)
        {
            var isDamaged = e.SqliteErrorCode is raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB;
            throw new DaybookException(isDamaged ? ErrorCode.Corrupted : ErrorCode.Unavailable, isDamaged
                ? $"The keys of data subjects in '{_path}' are damaged. Restore the newest copy of the file, then repeat the erasure for " +
                    $"every subject that the book records as forgotten: {e.Message}"
                : $"The keys of data subjects in '{_path}' cannot be used: {e.Message}", e);
        }
    }
}

/// <summary>How the names of subjects are given to SQLite.</summary>
[JsonSerializable(typeof(string[]))]
internal sealed partial class SubjectsJson : JsonSerializerContext;
