using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.EntityFrameworkCore;

/// <summary>The outbox table of a context. Each call has its own scope and context.</summary>
internal sealed class EntityOutboxTable(IServiceProvider services, Func<IServiceProvider, DbContext> resolve) : IOutboxTable
{
    public const string Entity = "DaybookOutbox", Id = "id", Key = "key", Content = "content";

    private readonly ConcurrentDictionary<TableAddress, bool> _verified = new();

    public static IOutboxTable Of<TContext>(IServiceProvider services)
        where TContext : DbContext => services.GetService<IServiceProviderIsService>()?.IsService(typeof(TContext)) == false
        ? throw new DaybookException(ErrorCode.InvalidArgument, $"The outbox needs {typeof(TContext).Name}; call AddDbContext.")
        : new EntityOutboxTable(services, scope => scope.GetRequiredService<TContext>());

    public static DbSet<Dictionary<string, object>> RowsOf(DbContext context) => context.Model.FindEntityType(Entity) is not null
        ? context.Set<Dictionary<string, object>>(Entity)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The model of {context.GetType().Name} has no outbox table. Call AddDaybookOutbox in OnModelCreating, and add a migration.");

    /// <summary>Rejects a context whose database depends on the request, since the relay would never see its rows.</summary>
    public void RequireSameDatabase(DbContext context)
    {
        var address = TableAddress.Of(context);
        if (_verified.ContainsKey(address))
            return;
        if (IdentifyUnlessAt(address) is { } relayed && relayed != address.Identify(context))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"This {context.GetType().Name} uses another database or schema than one that is created outside a request, so the " +
                "relay would not find the command. An outbox needs one table for all requests.");
        _verified[address] = true;
    }

    public async IAsyncEnumerable<OutboxRow> ReadAsync(
        string first, int limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var scope = services.CreateAsyncScope();
        await using var disposing = scope.ConfigureAwait(false);
        var context = resolve(scope.ServiceProvider);
        // The command is run directly, or each poll would appear in the application's log.
#pragma warning disable CA1309, CA1310 // translated to SQL
        using var command = RowsOf(context).IgnoreQueryFilters()
            .Select(row => new { Key = EF.Property<string>(row, Key), Content = EF.Property<string>(row, Content) })
            .Where(row => string.Compare(row.Key, first) >= 0).OrderBy(row => row.Key).Take(limit).CreateDbCommand();
#pragma warning restore CA1309, CA1310
        await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            await using var reading = reader.ConfigureAwait(false);
            while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
                yield return new(reader.GetString(0), reader.GetString(1));
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    public Task<bool> ContainsAsync(string key, CancellationToken cancellationToken) =>
        UseAsync(rows => rows.AnyAsync(row => EF.Property<string>(row, Key) == key, cancellationToken));

    public Task UpdateAsync(OutboxRow row, CancellationToken cancellationToken) => UseAsync(rows => rows
        .Where(each => EF.Property<string>(each, Key) == row.Key)
        .ExecuteUpdateAsync(set => set.SetProperty(each => EF.Property<string>(each, Content), row.Content), cancellationToken));

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellationToken)
    {
        var list = keys.ToList();
        return UseAsync(rows => rows.Where(row => list.Contains(EF.Property<string>(row, Key))).ExecuteDeleteAsync(cancellationToken));
    }

    /// <returns>The identity of the relay's table; null if it has this address, which needs no query.</returns>
    private string? IdentifyUnlessAt(TableAddress address)
    {
        // The relay sees neither the caller's transaction, nor a tenant that flows with the request.
        Task<string?> identifying;
#pragma warning disable RS0030 // Enqueue is synchronous, so this must not wait for a thread of the pool
        using (ExecutionContext.SuppressFlow())
            identifying = Task.Factory.StartNew<string?>(Identify, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
#pragma warning restore RS0030
        return identifying.GetAwaiter().GetResult();

        string? Identify()
        {
            using var scope = services.CreateScope();
            var context = resolve(scope.ServiceProvider);
            var own = TableAddress.Of(context);
            return own == address ? null : own.Identify(context);
        }
    }

    private async Task<T> UseAsync<T>(Func<IQueryable<Dictionary<string, object>>, Task<T>> use)
    {
        var scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
            return await use(RowsOf(resolve(scope.ServiceProvider)).IgnoreQueryFilters()).ConfigureAwait(false);
    }
}
