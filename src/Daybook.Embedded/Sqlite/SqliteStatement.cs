using System.Text;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Daybook.Embedded.Sqlite;

/// <summary>A prepared statement, bound by ordinal from 1 and without copying text through strings. Not safe for several threads.</summary>
internal sealed class SqliteStatement : IDisposable
{
    private readonly sqlite3 _database;
    private readonly sqlite3_stmt _statement;

    internal SqliteStatement(sqlite3 database, string sql)
    {
        _database = database;
        SqliteException.ThrowExceptionForRC(raw.sqlite3_prepare_v2(database, sql, out _statement), database);
    }

    internal SqliteStatement Bind(int ordinal, long value)
    {
        SqliteException.ThrowExceptionForRC(raw.sqlite3_bind_int64(_statement, ordinal, value), _database);
        return this;
    }

    internal SqliteStatement Bind(int ordinal, ReadOnlySpan<byte> utf8)
    {
        SqliteException.ThrowExceptionForRC(raw.sqlite3_bind_text(_statement, ordinal, utf8), _database);
        return this;
    }

    internal SqliteStatement BindBlob(int ordinal, ReadOnlySpan<byte> bytes)
    {
        SqliteException.ThrowExceptionForRC(raw.sqlite3_bind_blob(_statement, ordinal, bytes), _database);
        return this;
    }

    internal SqliteStatement Bind(int ordinal, string text)
    {
        var buffer = BufferPool<byte>.Instance.Rent(Encoding.UTF8.GetMaxByteCount(text.Length));
        try
        {
            return Bind(ordinal, buffer.AsSpan(0, Encoding.UTF8.GetBytes(text, buffer)));
        }
        finally
        {
            BufferPool<byte>.Instance.Return(buffer);
        }
    }

    internal SqliteStatement BindOrNull(int ordinal, string? text) => text is null ? BindNull(ordinal) : Bind(ordinal, text);

    internal SqliteStatement BindOrNull(int ordinal, byte[]? utf8) => utf8 is null ? BindNull(ordinal) : Bind(ordinal, utf8);

    /// <summary>Binds the columns of another statement's current row, in their order.</summary>
    internal SqliteStatement BindRow(SqliteStatement source)
    {
        for (var column = 0; column < raw.sqlite3_column_count(source._statement); column++)
        {
            var ordinal = column + 1;
            var code = raw.sqlite3_column_type(source._statement, column) switch
            {
                raw.SQLITE_INTEGER => raw.sqlite3_bind_int64(_statement, ordinal, source.Int64(column)),
                raw.SQLITE_FLOAT => raw.sqlite3_bind_double(_statement, ordinal, raw.sqlite3_column_double(source._statement, column)),
                raw.SQLITE_TEXT when source.Utf8(column).IsEmpty => raw.sqlite3_bind_text(_statement, ordinal, ""),
                raw.SQLITE_TEXT => raw.sqlite3_bind_text(_statement, ordinal, source.Utf8(column)),
                raw.SQLITE_BLOB when source.Utf8(column).IsEmpty => raw.sqlite3_bind_zeroblob(_statement, ordinal, 0),
                raw.SQLITE_BLOB => raw.sqlite3_bind_blob(_statement, ordinal, source.Utf8(column)),
                _ => raw.sqlite3_bind_null(_statement, ordinal),
            };
            SqliteException.ThrowExceptionForRC(code, _database);
        }
        return this;
    }

    /// <summary>Goes to the next row; false when there is none. The bindings stay.</summary>
    internal bool Step()
    {
        var code = raw.sqlite3_step(_statement);
        if (code == raw.SQLITE_ROW)
            return true;
        raw.sqlite3_reset(_statement);
        if (code != raw.SQLITE_DONE)
            SqliteException.ThrowExceptionForRC(code, _database);
        return false;
    }

    /// <summary>Runs it to its end and returns how many rows it changed.</summary>
    internal int Run()
    {
        while (Step())
        {
        }
        return raw.sqlite3_changes(_database);
    }

    /// <summary>Runs it to its end and returns the first column of each row.</summary>
    internal List<string> Texts()
    {
        var texts = new List<string>();
        while (Step())
            texts.Add(Text(0));
        return texts;
    }

    internal long Int64(int column) => raw.sqlite3_column_int64(_statement, column);

    /// <summary>The bytes of a text column; valid until the next step.</summary>
    internal ReadOnlySpan<byte> Utf8(int column) => raw.sqlite3_column_blob(_statement, column);

    internal string Text(int column) => Encoding.UTF8.GetString(Utf8(column));

    /// <summary>Lets go of the rows, and of the snapshot that they are read from.</summary>
    internal void Reset() => raw.sqlite3_reset(_statement);

    public void Dispose() => _statement.Dispose();

    private SqliteStatement BindNull(int ordinal)
    {
        SqliteException.ThrowExceptionForRC(raw.sqlite3_bind_null(_statement, ordinal), _database);
        return this;
    }
}
