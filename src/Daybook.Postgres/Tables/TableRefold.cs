using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Tables;

/// <summary>Computes the rows of a table projection in memory, and replaces them in one transaction. A large table is rebuilt instead.
/// </summary>
internal sealed class TableRefold<TRow>(PostgresDatabase database, TableTarget<TRow> target, ITableProjection<TRow> code)
    : Refold, IScanRefold
    where TRow : class
{
    /// <summary>The build's batches wait while all rows are written.</summary>
    private const long MostBytes = 16 << 20;

    private readonly TablePartitionFold<TRow> _fold = new(target, code) { StartsEmpty = true };
    private long _mostBytes;

    public bool HasMore { get; private set; }

    internal override bool NeedsAllEvents => true;

    public void Begin(bool isFirst, long mostBytes)
    {
        _fold.Clear();
        _mostBytes = Math.Min(mostBytes, MostBytes);
        HasMore = false;
    }

    public void Drop() => _fold.Clear();

    public ValueTask FoldAsync(ProjectionBatch batch, CancellationToken cancellationToken)
    {
        if (HasMore)
            return default;
        try
        {
            _fold.Merge(batch, from: default);
            HasMore = _fold.Bytes > _mostBytes;
        }
        catch (PoisonEventException e) when (e.InnerException is OverflowException)
        {
            HasMore = true; // the column may hold a sum that its property cannot
        }
        if (HasMore)
            _fold.Clear();
        return default;
    }

    public async ValueTask ReplaceAsync(Func<ReadModelProgress, ValueTask> finish, CancellationToken cancellationToken) =>
        await database.InTransactionAsync(
            isDurable: true,
            async connection =>
            {
                var commands = new ProgressCommands(target.Build, database.Schema);
                await finish(await commands.HoldAsync(connection, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
                if (!HasMore)
                    await WriteAsync(connection, cancellationToken).ConfigureAwait(false);
                return true;
            },
            cancellationToken, target.Build.Projection.Name).ConfigureAwait(false);

    private async Task WriteAsync(NpgsqlConnection connection, CancellationToken token)
    {
        var owners = BuildKey.Qualified(database.Schema, target.Build.OwnersTable);
        await connection.ExecuteAsync($"delete from {target.Table}", token).ConfigureAwait(false);
        if (await connection.ScalarAsync("select to_regclass($1)::text", token, owners).ConfigureAwait(false) is string)
            await connection.ExecuteAsync($"delete from {owners}", token).ConfigureAwait(false);
        foreach (var write in _fold.Writes())
            await connection.ExecuteAsync(write, token).ConfigureAwait(false);
    }
}
