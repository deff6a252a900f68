using System.Runtime.CompilerServices;
using Daybook.Postgres.Schema;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Daybook.Postgres.Pooling;

/// <summary>
/// Opens a connection from the application's pool, or from a small copy of it while that is exhausted. The application may hold all its
/// connections while it waits for a key, a command or the outbox. All users of a data source share one copy.
/// </summary>
[Unsupervised("An attempt that is no longer needed only closes its connection.")]
internal sealed class SpareConnections
{
    internal const int Size = 12;

    private const int IdleSeconds = 10;

    private static readonly Backoff s_patience = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(5));
    private static readonly ConditionalWeakTable<NpgsqlDataSource, SpareConnections> s_all = [];

    private readonly Lock _mutex = new();
    private readonly NpgsqlDataSource _source;
    private readonly NpgsqlConnectionStringBuilder _settings;
    private readonly string? _obstacle;
    private volatile Task _overtaken = Task.CompletedTask;
    private volatile NpgsqlDataSource? _copy;
    private bool _hasWarned;

    private SpareConnections(NpgsqlDataSource source)
    {
        _source = source;
        _settings = new(source.ConnectionString);
        _obstacle = DataSourceCopy.ObstacleOf(source);
    }

    internal static SpareConnections Of(NpgsqlDataSource source) => s_all.GetValue(source, static source => new(source));

    internal async ValueTask<NpgsqlConnection> OpenAsync(ILogger logger, CancellationToken cancellationToken)
    {
        if (_obstacle is not null)
            Warn(logger, _obstacle);
        if (_obstacle is not null || !_settings.Pooling)
            return await _source.OpenPrimaryAsync(cancellationToken).ConfigureAwait(false);
        Task<NpgsqlConnection>? spare = null;
        if (!_overtaken.IsCompleted) // a new request for the pool would wait behind that one
        {
            spare = OpenSpareAsync(logger, cancellationToken);
            await BrieflyAsync(spare, 1);
            if (spare.IsCompletedSuccessfully)
                return await spare.ConfigureAwait(false);
        }
        var pooled = _source.OpenPrimaryAsync(cancellationToken).AsTask();
        if (spare is null)
        {
            await BrieflyAsync(pooled, 1);
            if (pooled.IsCompleted)
                return await pooled.ConfigureAwait(false);
        }
        return await RaceAsync(pooled, spare ?? OpenSpareAsync(logger, cancellationToken), logger, cancellationToken).ConfigureAwait(false);
    }

    internal void Clear() => _copy?.Clear();

    /// <summary>Closes the copy. Another user of the data source makes a new one when it needs one.</summary>
    internal ValueTask CloseAsync()
    {
        NpgsqlDataSource? copy;
        lock (_mutex)
        {
            copy = _copy;
            _copy = null;
        }
        return copy?.DisposeAsync() ?? ValueTask.CompletedTask;
    }

    private static async Task DiscardAsync(Task<NpgsqlConnection> opening)
    {
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
            await (await opening.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
    }

    private static ConfiguredTaskAwaitable BrieflyAsync(Task opening, int attempt) =>
        opening.WaitAsync(s_patience.After(attempt), TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Tries spare connections until the pool has a result. After one has failed, the idle ones are probably broken too.</summary>
    private async Task<NpgsqlConnection> RaceAsync(
        Task<NpgsqlConnection> pooled, Task<NpgsqlConnection> spare, ILogger logger, CancellationToken cancellationToken)
    {
        for (var attempt = 1; await Task.WhenAny(pooled, spare).ConfigureAwait(false) == spare; attempt++)
        {
            if (spare.IsCompletedSuccessfully)
            {
                _overtaken = DiscardAsync(pooled);
                return await spare.ConfigureAwait(false);
            }
            await DiscardAsync(spare).ConfigureAwait(false);
            Clear();
            await BrieflyAsync(pooled, attempt);
            if (pooled.IsCompleted)
                break;
            spare = OpenSpareAsync(logger, cancellationToken);
        }
        _ = DiscardAsync(spare);
        return await pooled.ConfigureAwait(false);
    }

    private async Task<NpgsqlConnection> OpenSpareAsync(ILogger logger, CancellationToken cancellationToken)
    {
        try
        {
            NpgsqlDataSource copy;
            lock (_mutex)
                copy = _copy ??= DataSourceCopy.Create(_source, Size, IdleSeconds);
            DataSourceCopy.CopyPassword(_source, copy);
            var spare = await copy.OpenPrimaryAsync(cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _hasWarned, false);
            return spare;
        }
        catch (Exception error) when (!ClientErrors.IsOfNetwork(error)) // an outage is reported by the work that it stops
        {
            Warn(logger, error.GetBaseException().Message);
            throw;
        }
    }

    private void Warn(ILogger logger, string reason)
    {
        if (logger.IsEnabled(LogLevel.Warning) && !Interlocked.Exchange(ref _hasWarned, true))
            logger.NoSpares(ConnectionStrings.Describe(_settings), reason);
    }
}
