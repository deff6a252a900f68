using System.Linq.Expressions;
using System.Text.Json;
using Daybook.Postgres.Documents;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Projections.Queries;
using Daybook.Servers.Debian;

#pragma warning disable DAYBOOK900 // a test looks at the plan that the sink gets

namespace Daybook.Postgres.Tests.Queries;

[Collection(SharedPostgresCollection.Name), Integration]
public sealed class SearchTests(SharedPostgres postgres) : ParcelSinks(postgres)
{
    private readonly ParcelGenerator _generator = new(seed: 2);

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task Search_finds_all_words_by_their_start_without_case_accents_or_operators(string sink)
    {
        var model = await FillAsync(sink, Titled(
            ("Crème Brûlée", "in der Straße"), ("cre\u0300me fraîche", null), ("O'Brien & Søn: blue-green", "ΟΔΟΣ Ёлка"),
            ("a\0b 東京都 x😀y", new string('w', 3000)), ("", "100% blue")));
        (string? Text, string Ids)[] searches =
        [
            ("CREME", "0 1"), ("crè bru", "0"), ("strasse creme", "0"), ("rème", ""), ("creme blue", ""), ("son BRIEN", "2"),
            ("οδός елк", "2"), ("東京", "3"), ("y b", "3"), (new string('w', 70), "3"), ("blue | creme", ""), ("!blue:*", "2 4"),
            ("'); drop table x; --", ""), ("%", ""), ("100\0", "4"), (" ", "0 1 2 3 4"), (null, "0 1 2 3 4"),
        ];

        foreach (var (text, ids) in searches)
            Assert.Equal((text, ids), (text, await IdsAsync(model.Query().Search(text, o => o.Note, o => o.Title))));
        Assert.Equal("2", await IdsAsync(model.Query().Search("blue", o => o.Title)));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task Search_knows_the_punctuation_and_the_forms_of_letters_in_other_scripts(string sink)
    {
        (string Stored, string Searched)[] pairs =
        [
            ("أحمد،محمد", "محمد"), ("ジョン・スミス", "スミス"), ("राम।सीता", "सीता"), ("בית־ספר", "ספר"), ("฿100", "100"),
            ("ＡＢＣ７", "abc7"), ("5 \u00B5m", "\u03BCm"),
        ];
        var query = (await FillAsync(sink, Titled([.. pairs.Select(pair => (pair.Stored, (string?)null))]))).Query();

        foreach (var (id, (_, searched)) in pairs.Index())
            Assert.Equal((searched, $"{id}"), (searched, await IdsAsync(query.Search(searched, o => o.Note, o => o.Title))));
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(All))]
    public async Task Search_of_random_texts_agrees_with_a_scan_and_joins_other_conditions(string sink)
    {
        var random = new Random(3);
        char Letter() =>
            (char)(random.Next(3) > 0 ? _generator.Any('a', 'B', 'é', ' ', '-') : random.Next(1, _generator.Any(0x500, 0xD7FF)));
        string Text(int length) => new([.. Enumerable.Range(0, length).Select(_ => Letter())]);
        var parcels = Titled([.. Enumerable.Range(0, 60).Select(_ => (Text(12), (string?)Text(5)))]);
        var model = await FillAsync(sink, parcels);
        var scanned = await FillAsync("memory", parcels);
        var matches = 0L;
        for (var i = 0; i < Tier.Size(40, 2000); i++)
        {
            var text = _generator.Any(Text(2), parcels[i % 60].Title[..random.Next(12)], parcels[i % 60].Note!.ToUpperInvariant());
            var condition = _generator.Any(o => true, _generator.Condition());
            DocumentQuery<Parcel> Of(IReadModel<Parcel> source) =>
                source.Query().Search(text, o => o.Title, o => o.Note).Where(condition).OrderByDescending(o => o.Count);

            Assert.Equal((text, await IdsAsync(Of(scanned))), (text, await IdsAsync(Of(model))));
            Assert.Equal(await Of(scanned).CountAsync(), await Of(model).CountAsync());
            matches += await Of(scanned).CountAsync();
        }
        Assert.InRange(matches, 40, long.MaxValue);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Indexes_of_words_and_elements_serve_rows_that_any_release_has_written()
    {
        var model = (PostgresReadModel<Parcel>)await FillAsync("PostgreSQL", Titled(("first", null)));
        await Sql.ExecuteAsync(Database, """
            insert into daybook.projection_parcels_v1 select 'n' || i, document || jsonb_build_object('Title', 'Wörd' || i || 'x',
                'Tags', jsonb_build_array('t' || i), 'Lines', jsonb_build_array(jsonb_build_object('Sku', 's' || i)))
            from daybook.projection_parcels_v1, generate_series(1, 3000) i
            """);
        await Sql.ExecuteAsync(Database, "vacuum analyze");
        DocumentQuery<Parcel>[] queries =
        [
            model.Query().Search("word77x", o => o.Note, o => o.Title), model.Query().Where(o => o.Tags.Contains("t77")),
            model.Query().Where(o => o.Lines.Any(line => line.Sku == "s77" && line.Sku != "x")),
        ];

        foreach (var query in queries)
        {
            await using var connection = await Sql.ConnectAsync(Database);
            await using var command = connection.CreateCommand();
            (await model.StatementAsync(QueryTranslation.PlanOf(query, model)!, default))(command).Find(null, 21);
            command.CommandText = "explain (format json) " + command.CommandText;
            Assert.Contains("Bitmap Index Scan", (string)(await command.ExecuteScalarAsync())!, StringComparison.Ordinal);
            Assert.Equal("n77", Assert.Single((await query.PageAsync(20)).Items).Key);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Index_of_as_many_texts_as_are_allowed_fits_into_the_catalog()
    {
        await FillAsync("PostgreSQL", Titled(("a", null)));
        var texts = Enumerable.Range(0, 10)
            .Select(i => new QueryProperty([$"DeliveryAddress{i}", $"NameOfTheStreet{i}"], QueryValueKind.Text));

        await Sql.ExecuteAsync(Database, $"create index wide on daybook.projection_parcels_v1 using gin (({WordsSql.Of(texts)}))");

        Assert.Equal("True", await Sql.QueryAsync(Database, "select indisvalid from pg_index where indexrelid = 'daybook.wide'::regclass"));
        Assert.Contains("at most 10 properties",
            Assert.Throws<DaybookException>(() => QueryIndex.Of(new TooManyTexts(), JsonSerializerOptions.Default)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Search_that_is_too_long_or_has_no_properties_is_refused()
    {
        var query = (await FillAsync("memory", Titled(("a", null)))).Query();

        foreach (var text in new[] { new string('a', 1001), string.Join(' ', Enumerable.Range(0, 33)), "\uD83D" })
        {
            var error = await Assert.ThrowsAsync<DaybookException>(() => query.Search(text, o => o.Title).CountAsync().AsTask());
            Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        }
        Assert.Throws<ArgumentException>(() => query.Search("a"));
    }

    private List<Parcel> Titled(params (string Title, string? Note)[] texts) =>
        [.. texts.Select((text, id) => _generator.Parcel(id) with { Title = text.Title, Note = text.Note })];

    [Projection("texts")]
    private sealed class TooManyTexts : IDocumentProjection<Parcel>, IIndexedProjection<Parcel>
    {
        public void DeclareIndexes(DocumentIndexes<Parcel> indexes) =>
            indexes.ByWords([.. Enumerable.Repeat<Expression<Func<Parcel, string?>>>(o => o.Title, 11)]);

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Parcel? Apply(string key, Parcel? document, ProjectedEvent projected) => document;
    }
}
