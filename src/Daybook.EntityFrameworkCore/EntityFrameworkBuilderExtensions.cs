using Daybook.Projections;

namespace Daybook.EntityFrameworkCore;

/// <summary>Extension methods for adding EF Core projections to a book.</summary>
public static class EntityFrameworkBuilderExtensions
{
    /// <summary>
    /// Adds a projection that derives from <see cref="EntityProjection{TContext}"/>. Its constructor's arguments come from dependency
    /// injection, if available.
    /// </summary>
    /// <exception cref="DaybookException">When the book is opened, <see cref="ErrorCode.InvalidArgument"/>: its read models are neither in
    /// SQLite nor in PostgreSQL.</exception>
    public static DaybookBuilder AddEntityProjection<TProjection>(this DaybookBuilder builder)
        where TProjection : class, IRelationalProjection
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddProjectionWriter<TProjection>((sink, projection) => sink is IRelationalSink relational
            ? relational.Writer(projection)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"The projection {typeof(TProjection).Name} writes entities in a database, but the book's read models are kept " +
                $"by {sink.GetType().Name}: call UseEmbedded, UseSqliteProjections or UsePostgresProjections."));
    }
}
