using System.Data;
using System.Data.Common;
using Daybook.Scheduling;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.EntityFrameworkCore;

/// <summary>
/// Opens the contexts that the outbox uses itself, outside any request. While the book is open it keeps one, with its connection, because
/// callers that wait for the relay may hold all others of the pool.
/// </summary>
internal sealed class RelayContexts(IServiceProvider services, Func<IServiceProvider, DbContext> resolve)
{
    private static readonly string[] s_poolSizeKeys = ["Maximum Pool Size", "Max Pool Size", "MaxPoolSize", "MaximumPoolSize"];

    private readonly AsyncLock _using = new(Scheduler.ThreadPool);
    private Opened? _kept;
    private volatile bool _isReserved;

    /// <summary>What is known without a connection.</summary>
    public ContextFacts Facts => field ??= OutsideRequest(Inspect, TaskCreationOptions.LongRunning).GetAwaiter().GetResult();

    public void Reserve() => _isReserved = Facts.CanKeepConnection;

    public async Task ReleaseAsync()
    {
        _isReserved = false;
        if (Interlocked.Exchange(ref _kept, null) is { } kept)
            await kept.DisposeAsync().ConfigureAwait(false);
    }

    /// <exception cref="DaybookException">The outbox would see uncommitted rows, and use the connection concurrently.</exception>
    public void RequireOwnConnection()
    {
        if (Facts.SharesConnection)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "All contexts share one connection object, so the outbox would send commands before their transactions commit. " +
                "Configure the context with a connection string. In tests with SQLite, use a temporary file.");
    }

    public async ValueTask<Lease> TakeAsync(CancellationToken cancellationToken)
    {
        RequireOwnConnection();
        var turn = Facts.CanKeepConnection ? await _using.EnterAsync(cancellationToken).ConfigureAwait(false) : null;
        try
        {
            return new(this, turn, Interlocked.Exchange(ref _kept, null)
                ?? await OutsideRequest(() => OpenAsync(cancellationToken), default).Unwrap().ConfigureAwait(false));
        }
        catch
        {
            turn?.Dispose();
            throw;
        }
    }

    /// <summary>Repeats the work once after a database error, since the kept connection may have broken while it was idle.</summary>
    public async Task<T> UseAsync<T>(Func<DbContext, Task<T>> use, CancellationToken cancellationToken)
    {
        for (var mayRepeat = _isReserved; ; mayRepeat = false)
        {
            var lease = await TakeAsync(cancellationToken).ConfigureAwait(false);
            await using var returning = lease.ConfigureAwait(false);
            try
            {
                return lease.Succeeded(await use(lease.Context).ConfigureAwait(false));
            }
            catch (DbException) when (mayRepeat)
            {
            }
        }
    }

    /// <summary>The work sees neither the caller's transaction, nor a tenant that flows with the request.</summary>
    private static Task<T> OutsideRequest<T>(Func<T> work, TaskCreationOptions options)
    {
#pragma warning disable RS0030 // a synchronous caller must not wait for a thread of the pool
        using (ExecutionContext.SuppressFlow())
            return Task.Factory.StartNew(work, default, options, TaskScheduler.Default);
#pragma warning restore RS0030
    }

    private ContextFacts Inspect()
    {
        var (one, other) = (services.CreateAsyncScope(), services.CreateAsyncScope());
        try
        {
            var context = resolve(one.ServiceProvider);
            var connection = context.Database.GetDbConnection();
            var settings = new DbConnectionStringBuilder { ConnectionString = connection.ConnectionString };
            var isSqlite = TableAddress.IsSqlite(context);
            return new(TableAddress.Of(context), connection == resolve(other.ServiceProvider).Database.GetDbConnection(),
                isSqlite && connection.DataSource is "" or ":memory:",
                !isSqlite && !s_poolSizeKeys.Any(key => settings.TryGetValue(key, out var size) && size is "1"));
        }
        finally
        {
            Task.WaitAll(one.DisposeAsync().AsTask(), other.DisposeAsync().AsTask());
        }
    }

    private async Task<Opened> OpenAsync(CancellationToken cancellationToken)
    {
        var scope = services.CreateAsyncScope();
        try
        {
            var context = resolve(scope.ServiceProvider);
            await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            return new(scope, context);
        }
        catch
        {
            await scope.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    internal sealed record ContextFacts(TableAddress Address, bool SharesConnection, bool IsInMemory, bool CanKeepConnection);

    internal sealed record Opened(AsyncServiceScope Scope, DbContext Context) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Context.Database.CloseConnectionAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Scope.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>A context with an open connection. It is kept only after a success.</summary>
    internal sealed class Lease(RelayContexts owner, IDisposable? turn, Opened opened) : IAsyncDisposable
    {
        private bool _hasSucceeded;

        public DbContext Context => opened.Context;

        public T Succeeded<T>(T result)
        {
            _hasSucceeded = true;
            return result;
        }

        public async ValueTask DisposeAsync()
        {
            using var leaving = turn;
            if (!_hasSucceeded || !owner._isReserved || Context.Database.GetDbConnection().State != ConnectionState.Open)
            {
                await opened.DisposeAsync().ConfigureAwait(false);
                return;
            }
            Interlocked.Exchange(ref owner._kept, opened);
            if (!owner._isReserved)
                await owner.ReleaseAsync().ConfigureAwait(false);
        }
    }
}
