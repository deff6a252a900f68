using Daybook.Coordination;
using Daybook.Postgres.Store;

namespace Daybook.Postgres.Coordination;

/// <summary>The statements on the table <c>records</c>.</summary>
internal sealed class RecordTable(StoreDatabase database)
{
    private readonly string _table = $"{database.Schema}.records";
    private readonly string _nextVersion = $"nextval('{database.Schema}.versions')";
    private long _doubts;
    private long _settled;

    /// <summary>
    /// Callers settle a write in doubt by reading the record. Such a write can be visible without being replicated, so the first read after
    /// it waits until what it saw is durable.
    /// </summary>
    internal async Task<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        var doubts = Volatile.Read(ref _doubts);
        var found = await database.ReadAsync($"select value, version from {_table} where key = $1",
            row => new CoordinationRecord(key, row.GetFieldValue<byte[]>(0), row.GetInt64(1)), cancellationToken, key)
            .ConfigureAwait(false);
        if (doubts != Volatile.Read(ref _settled))
        {
            await database.FlushAsync(cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _settled, doubts);
        }
        return found.SingleOrDefault();
    }

    /// <summary>Replaces a version of a record, or creates the record if the version is null.</summary>
    /// <returns>The new version; null if the record is not as expected.</returns>
    internal Task<long?> PutAsync(string key, byte[] value, long? expected, CancellationToken cancellationToken) => expected is { } version
        ? WriteAsync($"update {_table} set value = $2, version = {_nextVersion} where key = $1 and version = $3 returning version",
            key, [value, version], cancellationToken)
        : WriteAsync($"insert into {_table} values ($1, $2, {_nextVersion}) on conflict do nothing returning version",
            key, [value], cancellationToken);

    internal async Task<bool> DeleteAsync(string key, long expected, CancellationToken cancellationToken) =>
        await WriteAsync($"delete from {_table} where key = $1 and version = $2 returning version", key, [expected], cancellationToken)
            .ConfigureAwait(false) is not null;

    // '0' follows '/', and '~' follows every character of a key.
    internal Task<List<string>> ListAsync(string prefix, CancellationToken cancellationToken) => database.ReadAsync(
        $"select key from {_table} where key > $1 and key < $2 and strpos(substr(key, length($1) + 1), '/') = 0 order by key",
        row => row.GetString(0), cancellationToken, prefix.Length == 0 ? "" : $"{prefix}/", prefix.Length == 0 ? "~" : $"{prefix}0");

    internal Task<List<string>> ListAllAsync(CancellationToken cancellationToken) =>
        database.ReadAsync($"select key from {_table} where key < '~'", row => row.GetString(0), cancellationToken);

    private async Task<long?> WriteAsync(string sql, string key, object[] parameters, CancellationToken cancellationToken)
    {
        try
        {
            var write = new Statement<AcknowledgedRecord>(sql, row => new(key, row.GetInt64(0)), [key, .. parameters]) { Writes = true };
            return (await database.RunAsync(write, static rows => rows.Find(row => row.MustSurvive), cancellationToken)
                .ConfigureAwait(false)).SingleOrDefault()?.Version;
        }
        catch (InDoubtException)
        {
            Interlocked.Increment(ref _doubts);
            throw;
        }
    }
}
