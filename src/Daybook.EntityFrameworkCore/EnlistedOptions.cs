using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Daybook.EntityFrameworkCore;

/// <summary>The options of an application's context, for one that works in the sink's transaction.</summary>
internal static class EnlistedOptions
{
    private static readonly EnlistedGuard s_guard = new();

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the context is of another database than the
    /// sink.</exception>
    internal static DbContextOptions<TContext> EnlistedIn<TContext>(
        this DbContextOptions<TContext> options, DbConnection connection, params IInterceptor[] interceptors)
        where TContext : DbContext
    {
        var provider = RelationalOptionsExtension.Extract(options);
        if (!IsDriverOf(provider, connection))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{typeof(TContext).Name} is set up for {provider.GetType().Assembly.GetName().Name}, but the book's read models use " +
                $"{connection.GetType().Name}. Choose the same database for both.");
        // A statement that is repeated alone, after a conflict, would be in a transaction that has failed: the sink repeats the whole
        // batch.
        var enlisted = provider.WithConnection(connection)
            .WithExecutionStrategyFactory(static parts => new NonRetryingExecutionStrategy(parts));
        var builder = new DbContextOptionsBuilder<TContext>(options).AddInterceptors(s_guard).AddInterceptors(interceptors);
        ((IDbContextOptionsBuilderInfrastructure)builder).AddOrUpdateExtension(enlisted);
        return builder.Options;
    }

    // A provider of Entity Framework is built on the driver of its database, and refers to no other.
    private static bool IsDriverOf(RelationalOptionsExtension provider, DbConnection connection)
    {
        var driver = connection.GetType().Assembly.GetName().Name;
        return provider.GetType().Assembly.GetReferencedAssemblies().Any(reference => reference.Name == driver);
    }

    /// <summary>Keeps the context in the sink's transaction, which another one or a new connection would leave.</summary>
    private sealed class EnlistedGuard : IDbTransactionInterceptor, IDbConnectionInterceptor
    {
        public InterceptionResult<DbTransaction> TransactionStarting(
            DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result) => throw Another();

        public ValueTask<InterceptionResult<DbTransaction>> TransactionStartingAsync(
            DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result,
            CancellationToken cancellationToken = default) =>
            throw Another();

        public InterceptionResult ConnectionOpening(DbConnection connection, ConnectionEventData eventData, InterceptionResult result) =>
            throw Lost();

        public ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default) => throw Lost();

        private static DaybookException Another() => new(ErrorCode.InvalidArgument,
            "A projection runs in the transaction that advances its checkpoint and cannot begin another one. Remove the call to " +
            "BeginTransaction.");

        private static DaybookException Lost() =>
            new(ErrorCode.Unavailable, "The connection to the database was lost, along with the projection's transaction.");
    }
}
