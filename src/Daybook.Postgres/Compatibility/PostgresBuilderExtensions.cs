using System.ComponentModel;
using System.Runtime.CompilerServices;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tables;

namespace Daybook.Postgres;

public static partial class PostgresBuilderExtensions
{
    /// <inheritdoc cref="AddTableProjection{TProjection, TRow}(DaybookBuilder)"/>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public static IStorageBuilder AddTableProjection<TProjection, TRow>(this IStorageBuilder builder)
        where TProjection : class, ITableProjection<TRow>
        where TRow : class
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AddProjectionWriter<TProjection>((sink, projection) => Postgres<TProjection>(sink).Writer<TRow>(projection));
        return builder;
    }

    /// <inheritdoc cref="AddRawProjection{TProjection}(DaybookBuilder)"/>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public static IStorageBuilder AddRawProjection<TProjection>(this IStorageBuilder builder)
        where TProjection : class, IRawProjection
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AddProjectionWriter<TProjection>((sink, projection) => Postgres<TProjection>(sink).Writer(projection));
        return builder;
    }
}
