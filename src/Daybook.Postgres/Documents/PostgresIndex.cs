using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Daybook.Postgres.Queries;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Daybook.Projections.Queries;

namespace Daybook.Postgres.Documents;

/// <summary>A projection whose tables have declared indexes.</summary>
internal interface IIndexedTarget
{
    IReadOnlyList<PostgresIndex> Indexes { get; }
}

/// <summary>
/// An index of a table of documents. Each declared one becomes two: one for all keys, and one that starts with the tenant. The second
/// holds only the documents of tenants, so it costs nothing in a book without them.
/// </summary>
/// <param name="Projection">The version that it belongs to.</param>
/// <param name="Definition">What follows the table in <c>create index</c>.</param>
/// <param name="Declared">Its declaration; null if only <c>InPostgres()</c> can use it.</param>
internal sealed record PostgresIndex(ProjectionId Projection, string Definition, QueryIndex? Declared)
{
    /// <summary>Matches the names of these indexes. Those that users or earlier releases created are left alone.</summary>
    internal const string NamePattern = "^daybook_[0-9a-f]{24}_b[0-9]+$";

    /// <summary>The start of its name in every build.</summary>
    internal string Stem { get; } =
        $"daybook_{Hash(FormattableString.Invariant($"{Projection.Name} {Projection.Version} {Definition}"))}_b";

    internal string NameIn(BuildKey build) => Stem + build.Number.ToString(CultureInfo.InvariantCulture);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a property cannot be indexed.</exception>
    internal static PostgresIndex[] Of<TDocument>(IDocumentProjection<TDocument> code, JsonSerializerOptions json, ProjectionId projection)
        where TDocument : class
    {
        var declared = QueryIndex.Of(code, json);
        var paths = declared.Select(index => DocumentProperty.PathOf(index.Columns[0].Property.Path)).ToHashSet(StringComparer.Ordinal);
        var others = ((code as IIndexedDocuments<TDocument>)?.Indexed ?? []).Select(property => DocumentProperty.Of(property, json))
            .Where(property => property.Casts.Count == 0 && !paths.Contains(property.Path)).DistinctBy(property => property.Path);
        static string Columns(QueryIndex index) => $"{string.Join(", ", index.Columns.Select(PropertySql.Sorted))}, key";
        return
        [
            .. declared.Select(index => new PostgresIndex(projection, $"({Columns(index)})", index)),
            .. declared.Select(index =>
                new PostgresIndex(projection, $"({PropertySql.Tenant}, {Columns(index)}) where {PropertySql.HasTenant}", index)),
            .. others.Select(property => new PostgresIndex(projection, $"({property.Indexable})", null)),
        ];
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 12);
}
