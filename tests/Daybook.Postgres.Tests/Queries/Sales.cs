using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Postgres.Queries;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;

namespace Daybook.Postgres.Tests.Queries;

internal sealed record Sale(string Id, int State, BuyerId Buyer, DateTimeOffset At, string Note = "");

[JsonConverter(typeof(BuyerIdConverter))]
internal readonly record struct BuyerId(int Value);

internal sealed class BuyerIdConverter : JsonConverter<BuyerId>
{
    public override BuyerId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetInt32());

    public override void Write(Utf8JsonWriter writer, BuyerId value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}

/// <summary>One version of a projection, whose indexes differ from release to release.</summary>
[Projection("sales")]
internal sealed class Sales(Action<DocumentIndexes<Sale>>? declare = null) : IDocumentProjection<Sale>, IIndexedProjection<Sale>
{
    internal const string Table = "daybook.projection_sales_v1";

    internal static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Adds a sale a second. A third each belongs to no tenant, to the tenant "large", and to one of four others.</summary>
    internal static Task FillAsync(string database, int from, int to) => Sql.ExecuteAsync(database, FormattableString.Invariant($"""
        insert into {Table}
        select case i % 3 when 0 then '' when 1 then '@tenant:large/' else '@tenant:t' || i % 4 || '/' end || md5(i::text),
            jsonb_build_object('Id', i::text, 'State', i % 5, 'Buyer', i % 7, 'Note', md5(i::text),
                'At', to_char(timestamp '2026-01-01 02:00' + i * interval '1 second', 'YYYY-MM-DD"T"HH24:MI:SS"+02:00"'))
        from generate_series({from}, {to} - 1) i
        """));

    public void DeclareIndexes(DocumentIndexes<Sale> indexes) => declare?.Invoke(indexes);

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [((Sale)projected.Body).Id];

    public Sale? Apply(string key, Sale? document, ProjectedEvent projected) => (Sale)projected.Body;
}

[Projection("listed_sales")]
internal sealed class ListedSales : IDocumentProjection<Sale>, IIndexedDocuments<Sale>
{
    public IEnumerable<Expression<Func<Sale, object?>>> Indexed => [o => o.At, o => o.Buyer];

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

    public Sale? Apply(string key, Sale? document, ProjectedEvent projected) => document;
}
