using Daybook.Postgres.Documents;
using Daybook.Projections;

namespace Daybook.Postgres.Queries;

/// <summary>Extension methods for querying a read model with PostgreSQL-specific features.</summary>
public static class PostgresQueryExtensions
{
    /// <summary>Starts a PostgreSQL-specific query over all of a read model's documents.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the read model is not in PostgreSQL, or is used in a
    /// tenant's scope.</exception>
    public static PostgresQuery<TDocument> InPostgres<TDocument>(this IReadModel<TDocument> model)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(model);
        return new PostgresQuery<TDocument>(model);
    }

    internal static PostgresReadModel<TDocument> SinkOf<TDocument>(IReadModel<TDocument> model)
        where TDocument : class => model.OfSink as PostgresReadModel<TDocument> ?? throw new DaybookException(ErrorCode.InvalidArgument,
        $"The documents {typeof(TDocument).Name} are kept by {model.OfSink.GetType().Name}, not in PostgreSQL: " +
        $"call {nameof(PostgresBuilderExtensions.UsePostgresProjections)}. In a tenant's scope, use Query instead.");
}
