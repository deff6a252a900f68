using Npgsql;

namespace Daybook.Postgres.Store;

/// <summary>Notices a commit whose wait for the synchronous standby was cancelled. The server reports success, with a warning.</summary>
internal sealed class StandbyWatch : IDisposable
{
    private readonly NpgsqlConnection _connection;

    internal StandbyWatch(NpgsqlConnection connection)
    {
        _connection = connection;
        connection.Notice += Note;
    }

    /// <summary>False once such a warning has arrived.</summary>
    internal bool HasConfirmed { get; private set; } = true;

    public void Dispose() => _connection.Notice -= Note;

    private void Note(object sender, NpgsqlNoticeEventArgs sent) => HasConfirmed &= sent.Notice.Routine != "SyncRepWaitForLSN";
}
