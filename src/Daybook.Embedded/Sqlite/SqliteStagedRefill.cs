using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Sqlite;

/// <summary>
/// Fills a relational projection's tables in a temporary database, so that the file's other writes wait only while the rows are copied. It
/// leaves the work to a <see cref="SqliteRefill"/> if the code fails there, as it does when it uses other tables.
/// </summary>
internal sealed class SqliteStagedRefill : Refold, IScanRefold
{
    private const string Definitions = "SELECT sql FROM sqlite_schema WHERE type IN ('table', 'trigger') AND tbl_name NOT GLOB 'sqlite_*'";

    private readonly SqliteDatabase _database;
    private readonly SqliteRelationalWriter _writer;
    private readonly SqliteRefill _refill;
    private readonly AsyncLock _turn;
    private SqliteConnection? _staged;
    private bool _hasTurn;

    /// <param name="database">The file.</param>
    /// <param name="writer">The projection's writer.</param>
    /// <param name="code">The projection.</param>
    /// <param name="turn">Is held by each batch. The code never runs twice at once.</param>
    internal SqliteStagedRefill(SqliteDatabase database, SqliteRelationalWriter writer, IRelationalProjection code, AsyncLock turn)
    {
        _database = database;
        _writer = writer;
        _turn = turn;
        _refill = new SqliteRefill(database, writer, code);
        Fallback = _refill;
    }

    public bool HasMore { get; private set; }

    public void Begin(bool isFirst, long mostBytes)
    {
        Drop();
        HasMore = false;
    }

    public async ValueTask FoldAsync(ProjectionBatch batch, CancellationToken cancellationToken)
    {
        if (_hasTurn)
        {
            await StageAsync(batch, cancellationToken).ConfigureAwait(false);
            return;
        }
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        await StageAsync(batch, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask ReplaceAsync(Func<ReadModelProgress, ValueTask> finish, CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        _hasTurn = true;
        await StageAsync(null, cancellationToken).ConfigureAwait(false);
        var progress = await _writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false);
        await finish(progress).ConfigureAwait(false);
        if (HasMore)
            return;
        await _refill.CopyAsync(
            _staged!,
            session => progress.HasSameEvents(_writer.Progress(session))
                ? ValueTask.CompletedTask
                : throw new DaybookException(ErrorCode.Unavailable, $"Another connection has changed '{_database.Path}'."),
            cancellationToken).ConfigureAwait(false);
    }

    public void Drop()
    {
        _staged?.Dispose();
        _staged = null;
    }

    internal override ValueTask<string?> FindObstacleAsync(CancellationToken cancellationToken) =>
        _refill.FindObstacleAsync(cancellationToken);

    private async ValueTask StageAsync(ProjectionBatch? batch, CancellationToken cancellationToken)
    {
        try
        {
            if (_staged is null && !HasMore)
                HasMore = !await TryCreateAsync(cancellationToken).ConfigureAwait(false);
            if (batch is not null && !HasMore)
                await _refill.ApplyAsync(_staged!, batch, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested && !TransientErrors.IsOutage(e))
        {
            HasMore = true; // the refill reports an error that it meets too
        }
    }

    /// <returns>False if copying rows would not give the same result: the tables differ, are virtual, or have triggers.</returns>
    private async ValueTask<bool> TryCreateAsync(CancellationToken cancellationToken)
    {
        _staged = await _refill.CreateElsewhereAsync(cancellationToken).ConfigureAwait(false);
        using var begin = new SqliteStatement(_staged.Handle!, "BEGIN");
        begin.Run();
        using var definitions = new SqliteStatement(_staged.Handle!, Definitions);
        var staged = definitions.Texts();
        var stored = await _database.Writes.RunAsync(
            scope => _writer.Tables(scope.Session)
                .SelectMany(table => scope.Session[$"{Definitions} AND tbl_name = ?1 COLLATE NOCASE"].Bind(1, table).Texts()).ToHashSet(),
            cancellationToken).ConfigureAwait(false);
        return stored.SetEquals(staged) && staged.TrueForAll(sql => sql.StartsWith("CREATE TABLE", StringComparison.Ordinal));
    }
}
