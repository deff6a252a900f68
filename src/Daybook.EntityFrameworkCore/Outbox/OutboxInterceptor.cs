using System.Data.Common;
using System.Runtime.CompilerServices;
using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Daybook.EntityFrameworkCore;

/// <summary>Reports the saves and transactions of each context to its <see cref="ContextOutbox"/>.</summary>
internal sealed class OutboxInterceptor(string name, Func<IDaybook> book)
    : ISaveChangesInterceptor, IDbCommandInterceptor, IDbTransactionInterceptor
{
    private readonly ConditionalWeakTable<DbContext, ContextOutbox> _contexts = [];

    public static IEnumerable<IInterceptor> AllOf(DbContext context) =>
        context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.Interceptors ?? [];

    public QueuedCommand Enqueue(DbContext context, object command, CommandId? id, CommandOptions? options)
    {
        var draft = new OutboxDraft(book(), name, command, id, options);
        ((EntityOutboxTable)draft.Table).Check.RequireAddress(context);
        return Of(context).Add(draft, command.GetType());
    }

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        Of(eventData.Context!).BeginSaveAsync(CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        await Of(eventData.Context!).BeginSaveAsync(cancellationToken).ConfigureAwait(false);
        return result;
    }

    public InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result)
    {
        if (eventData is { CommandSource: CommandSource.SaveChanges, Context: { } context })
            Of(context).BeginStatementAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        if (eventData is { CommandSource: CommandSource.SaveChanges, Context: { } context })
            await Of(context).BeginStatementAsync(isAsync: true, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        Of(eventData.Context!).EndSave(null);
        return result;
    }

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public void SaveChangesFailed(DbContextErrorEventData eventData) => Of(eventData.Context!).EndSave(eventData.Exception);

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default) =>
        Run(() => SaveChangesFailed(eventData));

    public void CommandFailed(DbCommand command, CommandErrorEventData eventData)
    {
        if (eventData is { CommandSource: not CommandSource.SaveChanges, Context: { } context })
            Of(context).NoteFailedQuery();
    }

    public Task CommandFailedAsync(DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default) =>
        Run(() => CommandFailed(command, eventData));

    public DbTransaction TransactionStarted(DbConnection connection, TransactionEndEventData eventData, DbTransaction result)
    {
        if (eventData.Context is { } context)
            Of(context).BeginTransaction();
        return result;
    }

    public ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionStarted(connection, eventData, result));

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        if (eventData.Context is { } context)
            Of(context).Borrowed = eventData.TransactionId;
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionUsed(connection, eventData, result));

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Find(eventData)?.BeginCommit();
        return result;
    }

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData) => Find(eventData)?.EndCommit(null);

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default) =>
        Run(() => TransactionCommitted(transaction, eventData));

    public void TransactionFailed(DbTransaction transaction, TransactionErrorEventData eventData)
    {
        if (eventData.Action == "Commit")
            Find(eventData)?.EndCommit(eventData.Exception);
    }

    public Task TransactionFailedAsync(
        DbTransaction transaction, TransactionErrorEventData eventData, CancellationToken cancellationToken = default) =>
        Run(() => TransactionFailed(transaction, eventData));

    private static Task Run(Action action)
    {
        action();
        return Task.CompletedTask;
    }

    private OutboxTransaction? Find(TransactionEventData eventData) =>
        eventData.Context is { } context ? Of(context).Find(eventData.TransactionId) : null;

    /// <summary>Each lease of a pooled context starts afresh.</summary>
    private ContextOutbox Of(DbContext context)
    {
        if (!_contexts.TryGetValue(context, out var outbox) || outbox.Lease != context.ContextId)
        {
            _contexts.AddOrUpdate(context, outbox = new(context));
            ContextEnd.Watch(context, outbox.End);
        }
        return outbox;
    }
}
