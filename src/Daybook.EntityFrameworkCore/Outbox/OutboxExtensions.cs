using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Daybook.EntityFrameworkCore;

/// <summary>
/// Extension methods for a transactional outbox, which saves commands in the same transaction as your EF Core entities and sends them
/// afterwards.
/// </summary>
/// <remarks>It works wherever the book is stored.</remarks>
public static class OutboxExtensions
{
    /// <summary>
    /// Adds a background job that sends the commands queued in a <c>DbContext</c>'s outbox table. Call it inside <c>AddDaybook</c>, in
    /// every process of the book.
    /// </summary>
    /// <typeparam name="TContext">A context in the host's container. The relay creates it outside any request.</typeparam>
    public static DaybookBuilder AddOutbox<TContext>(this DaybookBuilder builder)
        where TContext : DbContext
    {
        var name = typeof(TContext).Name;
        OutboxTables.Register(builder, name, EntityOutboxTable.Of<TContext>, (services, key) =>
        {
            if (services.Any(each => each.ServiceType == typeof(OutboxInterceptor) && Equals(each.ServiceKey, typeof(TContext))))
                throw new DaybookException(ErrorCode.InvalidArgument, $"{name} is the outbox of two books. Give each its own context.");
            services.AddKeyedSingleton(
                typeof(TContext), (root, _) => new OutboxInterceptor(name, () => root.GetRequiredKeyedService<IDaybook>(key)));
            services.TryAddEnumerable(ServiceDescriptor.Singleton(typeof(IDbContextOptionsConfiguration<>), typeof(OutboxConfiguration<>)));
        });
        return builder;
    }

    /// <summary>
    /// Adds the outbox table, which holds commands waiting to be sent, to an EF Core model, so that your migrations create it.
    /// </summary>
    /// <param name="modelBuilder">The model.</param>
    /// <param name="table">The name of the table. No other book may use it.</param>
    /// <param name="schema">Its schema; null for the model's default.</param>
    public static ModelBuilder AddDaybookOutbox(this ModelBuilder modelBuilder, string table = "daybook_outbox", string? schema = null)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        ArgumentException.ThrowIfNullOrEmpty(table);
        return modelBuilder.SharedTypeEntity<Dictionary<string, object>>(EntityOutboxTable.Entity, row =>
        {
            // The key is not unique: a strategy that repeats a committed save must not fail on this table.
            row.ToTable(table, schema);
            row.IndexerProperty<long>(EntityOutboxTable.Id).ValueGeneratedOnAdd();
            row.IndexerProperty<string>(EntityOutboxTable.Key).HasMaxLength(42).IsUnicode(false).IsRequired();
            row.IndexerProperty<string>(EntityOutboxTable.Content).IsRequired().Metadata.SetMaxLength(null); // overrides conventions
            row.HasKey(EntityOutboxTable.Id);
            row.HasIndex(EntityOutboxTable.Key);
        });
    }

    /// <summary>Adds a command to the context, like an entity. The next <c>SaveChanges</c> writes it to the outbox. It is sent exactly once
    /// if that transaction commits, and never otherwise.</summary>
    /// <param name="context">A context from the container.</param>
    /// <param name="command">The command. It runs in the scope of the caller's tenant.</param>
    /// <param name="id">Its id; null for a new one. Inside a retrying execution strategy, pass one that was created outside. It
    /// replaces an unsaved command with the same id.</param>
    /// <param name="options">Its user, correlation and other options.</param>
    /// <exception cref="DaybookException">The command is invalid, or the context has no outbox. Nothing was added.</exception>
    /// <example>
    /// <code>
    /// db.Orders.Add(order);
    /// QueuedCommand queued = db.Enqueue(new Transfer("alice", "shop", 30));
    /// await db.SaveChangesAsync();
    /// Outcome outcome = await queued.OutcomeAsync();
    /// </code>
    /// </example>
    public static QueuedCommand Enqueue(this DbContext context, object command, CommandId? id = null, CommandOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(command);
        var outbox = OutboxInterceptor.AllOf(context).OfType<OutboxInterceptor>().FirstOrDefault() ?? throw new DaybookException(
            ErrorCode.InvalidArgument,
            $"This context has no outbox. Call AddOutbox<{context.GetType().Name}>() inside AddDaybook, and take the context from the " +
            "container. Its constructor must accept the DbContextOptions that AddDbContext registers.");
        if (id is null && ExecutionStrategy.Current is { RetriesOnFailure: true })
            throw new DaybookException(ErrorCode.InvalidArgument,
                "The execution strategy may run this code again, which would queue the command twice. Create a CommandId before the " +
                "strategy starts, and pass it to Enqueue.");
        return outbox.Enqueue(context, command, id, options);
    }
}
