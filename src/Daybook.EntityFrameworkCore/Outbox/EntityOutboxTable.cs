using System.Runtime.CompilerServices;
using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Rows = System.Linq.IQueryable<System.Collections.Generic.Dictionary<string, object>>;

namespace Daybook.EntityFrameworkCore;

/// <summary>The outbox table of a context.</summary>
internal sealed class EntityOutboxTable(RelayContexts contexts) : IOutboxTable
{
    public const string Entity = "DaybookOutbox", Id = "id", Key = "key", Content = "content";

    public TableCheck Check { get; } = new(contexts);

    public static IOutboxTable Of<TContext>(IServiceProvider services)
        where TContext : DbContext => services.GetService<IServiceProviderIsService>()?.IsService(typeof(TContext)) == false
        ? throw new DaybookException(ErrorCode.InvalidArgument, $"The outbox needs {typeof(TContext).Name}; call AddDbContext.")
        : new EntityOutboxTable(new(services, scope => scope.GetRequiredService<TContext>()));

    public static DbSet<Dictionary<string, object>> RowsOf(DbContext context) => context.Model.FindEntityType(Entity) is not null
        ? context.Set<Dictionary<string, object>>(Entity)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The model of {context.GetType().Name} has no outbox table. Call AddDaybookOutbox in OnModelCreating, and add a migration.");

    public async Task ReserveAsync(CancellationToken cancellationToken)
    {
        contexts.Reserve();
        await Check.RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task ReleaseAsync() => contexts.ReleaseAsync();

#pragma warning disable CA1309, CA1310 // translated to SQL
    public IAsyncEnumerable<OutboxRow> ReadAsync(string first, int limit, CancellationToken cancellationToken) => QueryAsync(
        rows => rows.Where(row => string.Compare(EF.Property<string>(row, Key), first) >= 0)
            .OrderBy(row => EF.Property<string>(row, Key)).Take(limit),
        cancellationToken);
#pragma warning restore CA1309, CA1310

    /// <summary>The database generates the ids, so the order does not depend on the clocks of processes.</summary>
    public IAsyncEnumerable<OutboxRow> ReadInOrderAsync(int limit, CancellationToken cancellationToken) =>
        QueryAsync(rows => rows.OrderBy(row => EF.Property<long>(row, Id)).Take(limit), cancellationToken);

    public Task<long> CountAsync(CancellationToken cancellationToken) =>
        UseAsync(rows => rows.LongCountAsync(cancellationToken), cancellationToken);

    public Task<bool> ContainsAsync(string key, CancellationToken cancellationToken) =>
        UseAsync(rows => rows.AnyAsync(row => EF.Property<string>(row, Key) == key, cancellationToken), cancellationToken);

    public Task UpdateAsync(OutboxRow row, CancellationToken cancellationToken) => UseAsync(
        rows => rows.Where(each => EF.Property<string>(each, Key) == row.Key)
            .ExecuteUpdateAsync(set => set.SetProperty(each => EF.Property<string>(each, Content), row.Content), cancellationToken),
        cancellationToken);

    public Task DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellationToken)
    {
        var list = keys.ToList();
        return UseAsync(
            rows => rows.Where(row => list.Contains(EF.Property<string>(row, Key))).ExecuteDeleteAsync(cancellationToken),
            cancellationToken);
    }

    private async IAsyncEnumerable<OutboxRow> QueryAsync(Func<Rows, Rows> query, [EnumeratorCancellation] CancellationToken token)
    {
        if (contexts.Facts is { SharesConnection: true, IsInMemory: true })
            yield break; // nothing can be queued there, and a test that queues nothing may use it
        var lease = await contexts.TakeAsync(token).ConfigureAwait(false);
        await using var returning = lease.ConfigureAwait(false);
        // The command is run directly, or each poll would appear in the application's log.
        using var command = query(RowsOf(lease.Context).IgnoreQueryFilters())
            .Select(row => new { Key = EF.Property<string>(row, Key), Content = EF.Property<string>(row, Content) }).CreateDbCommand();
        var reader = lease.Succeeded(await command.ExecuteReaderAsync(token).ConfigureAwait(false));
        await using var reading = reader.ConfigureAwait(false);
        while (await reader.ReadAsync(token).ConfigureAwait(false))
            yield return new(reader.GetString(0), reader.GetString(1));
    }

    private Task<T> UseAsync<T>(Func<Rows, Task<T>> use, CancellationToken cancellationToken) =>
        contexts.UseAsync(context => use(RowsOf(context).IgnoreQueryFilters()), cancellationToken);
}
