using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Outboxes;

/// <summary>
/// Registers outbox tables: tables in your database that hold commands to send after your transaction commits. Use it to add outbox support
/// for another database or library.
/// </summary>
[Experimental("DAYBOOK900")]
public sealed class OutboxTables
{
    private OutboxTables()
    {
    }

    internal Dictionary<string, Func<IOutboxTable>> All { get; } = [];

    /// <summary>Registers an outbox table with a book. Use the same name in all processes.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is taken.</exception>
    public static void Register(DaybookBuilder builder, string name, IOutboxTable table)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(table);
        Add(builder, name, () => table);
    }

    /// <summary>Registers an outbox table (a table of commands waiting to be sent) through a factory that can resolve services.</summary>
    /// <remarks>
    /// The optional <paramref name="addServices"/> callback registers extra services, and receives the book's service key.
    /// </remarks>
    public static void Register(
        DaybookBuilder builder, string name, Func<IServiceProvider, IOutboxTable> table, Action<IServiceCollection, string?>? addServices)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(table);
        Add(builder, name, builder.Setup.Deferred.Add(table));
        if (addServices is not null)
            builder.Projections.Services.Add(addServices);
    }

    internal static DaybookException Missing(string name, string process, ErrorCode code = ErrorCode.InvalidArgument) => new(code,
        $"{process} has no outbox '{name}'. Call AddOutbox or AddPostgresOutbox in every process of the book, including silos.");

    private static void Add(DaybookBuilder builder, string name, Func<IOutboxTable> table)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (!(builder.Settings.Find<OutboxTables>() ?? builder.Settings.Add(new OutboxTables())).All.TryAdd(name, table))
            throw new DaybookException(ErrorCode.InvalidArgument, $"The outbox '{name}' was added twice. Remove one of the calls.");
        builder.Register(model => model.HasOutbox = true);
    }
}
