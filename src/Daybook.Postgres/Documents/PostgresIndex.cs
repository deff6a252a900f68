using System.Globalization;
using System.Linq.Expressions;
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
/// <param name="Declared">Its declaration; null for an index of lists, objects or words, which needs no special statement.</param>
internal sealed record PostgresIndex(ProjectionId Projection, string Definition, QueryIndex? Declared)
{
    /// <summary>Matches the names of these indexes. Those that users or earlier releases created are left alone.</summary>
    internal const string NamePattern = "^daybook_[0-9a-f]{24}_b[0-9]+$";

    /// <summary>The start of its name in every build.</summary>
    internal string Stem { get; } =
        $"daybook_{Hash(FormattableString.Invariant($"{Projection.Name} {Projection.Version} {Definition}"))}_b";

    internal bool NeedsUtf8 { get; private init; }

    internal string NameIn(BuildKey build) => Stem + build.Number.ToString(CultureInfo.InvariantCulture);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a property cannot be indexed.</exception>
    internal static PostgresIndex[] Of<TDocument>(IDocumentProjection<TDocument> code, JsonSerializerOptions json, ProjectionId projection)
        where TDocument : class
    {
        var declared = QueryIndex.Of(code, json);
        static string Columns(QueryIndex index) => $"{string.Join(", ", index.Columns.Select(PropertySql.Sorted))}, key";
        return
        [
            .. declared.Select(index => new PostgresIndex(projection, $"({Columns(index)})", index)),
            .. declared.Select(index =>
                new PostgresIndex(projection, $"({PropertySql.Tenant}, {Columns(index)}) where {PropertySql.HasTenant}", index)),
            .. TermIndex.Of(code, json).Select(index => index.List is { } list
                ? new PostgresIndex(projection, $"using gin ({PropertySql.Json(list)} jsonb_path_ops)", null)
                : new PostgresIndex(projection, $"using gin (({WordsSql.Of(index.Properties)}))", null) { NeedsUtf8 = true }).Distinct(),
            .. ((code as IIndexedDocuments<TDocument>)?.Indexed ?? []).Select(property => StructureOf(property, json))
                .OfType<QueryProperty>().Select(whole => new PostgresIndex(projection, $"({PropertySql.Json(whole)})", null)).Distinct(),
        ];
    }

    private static QueryProperty? StructureOf(LambdaExpression property, JsonSerializerOptions json)
    {
        try
        {
            return QueryTranslation.StructureOf(property, json);
        }
        catch (ArgumentException unsupported)
        {
            throw new DaybookException(ErrorCode.InvalidArgument, unsupported.Message, unsupported);
        }
    }

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 12);
}
