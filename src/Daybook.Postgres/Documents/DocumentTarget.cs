using System.Buffers;
using System.Text.Json;
using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>One build of a document projection: a table of keys and documents.</summary>
internal sealed class DocumentTarget<TDocument> : IProjectionTarget, IIndexedTarget
    where TDocument : class
{
    private readonly PostgresDatabase _database;
    private readonly IDocumentProjection<TDocument> _code;
    private readonly DocumentForm<TDocument> _form;
    private readonly JsonbDocuments _jsonb;
    private readonly PostgresIndex[] _indexes;
    private readonly Func<KeyOrigins> _knownOrigins;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a property chosen for an index cannot be
    /// indexed.</exception>
    internal DocumentTarget(PostgresDatabase database, BuildKey build, IDocumentProjection<TDocument> code)
    {
        (_database, Build, _code) = (database, build, code);
        Json = WithTypes(database.Options.Json);
        _jsonb = new JsonbDocuments(database, Json, typeof(TDocument));
        _form = new DocumentForm<TDocument>(Json, _jsonb.Kept);
        Shape = ProjectionShape.OfDocument(code.GetType(), typeof(TDocument));
        ServesPrevious = ProjectionAttribute.ServesPrevious(code.GetType());
        Table = BuildKey.Qualified(database.Schema, build.Table);
        View = BuildKey.Qualified(database.Schema, build.LiveView);
        Events = build.IsShadow ? ShadowEvents.Upsert(database.Schema, build, "key", "select * from unnest($1, $2)") : null;
        Upsert = $"insert into {Table} as t (key, document) select * from unnest($1, $2) " +
            "on conflict (key) do update set document = excluded.document";
        UpsertForCache = CachedRows<TDocument>.Reporting(Upsert, build);
        UpdateCached = CachedRows<TDocument>.UpdateSql(Table, build);
        Origins = build.IsShadow ? null : new StoredOrigins(build, database.Schema);
        _knownOrigins = () => Origins?.Known ?? KeyOrigins.None;
        _indexes = PostgresIndex.Of(code, Json, build.Projection);
    }

    /// <summary>How documents are written and read.</summary>
    internal JsonSerializerOptions Json { get; }

    public BuildKey Build { get; }

    public string Kind => ProjectionKind.Document;

    public string Shape { get; }

    public bool ServesPrevious { get; }

    public int? FormerVersion => (_code as IComputedProjection)?.FormerVersion;

    public string Table { get; }

    public StoredOrigins? Origins { get; }

    public IReadOnlyList<PostgresIndex> Indexes =>
        _database.Encoding is { Name: not null, IsUtf8: false } ? Array.FindAll(_indexes, index => !index.NeedsUtf8) : _indexes;

    /// <summary>Writes documents by key.</summary>
    internal string Upsert { get; }

    /// <summary>The same, and returns what a <see cref="DocumentCache"/> needs.</summary>
    internal string UpsertForCache { get; }

    /// <inheritdoc cref="CachedRows{TDocument}.Update"/>
    internal string UpdateCached { get; }

    /// <summary>For a shadow, writes the event that last changed a document; null for other builds.</summary>
    internal string? Events { get; }

    /// <summary>The view that readers of the version read; it shows the current build.</summary>
    internal string View { get; }

    public async ValueTask CreateAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync(
            $"create table {Table} (key text collate \"C\" not null primary key, document jsonb not null) with (fillfactor = 70)",
            cancellationToken).ConfigureAwait(false);
        if (Build.IsShadow)
        {
            await connection.ExecuteAsync(ShadowEvents.Create(_database.Schema, Build, ["key text collate \"C\" not null"], "key"),
                cancellationToken).ConfigureAwait(false);
            return;
        }
        foreach (var index in Indexes)
        {
            await connection.ExecuteAsync($"create index {index.NameIn(Build)} on {Table} {index.Definition}", cancellationToken)
                .ConfigureAwait(false);
        }
    }

    public bool IsPure => _code is not ILookupProjection<TDocument>;

    public DocumentWeight Weight { get; } = new();

    private DocumentFold<TDocument> Keys => field ??= Fold();

    public bool Ignores(ProjectedEvent projected) => !Keys.Concerns(projected);

    public IPartitionFold NewFold() => new DocumentPartitionFold<TDocument>(this, Fold());

    public Refold NewRefold(PostgresDatabase database) =>
        new DocumentRefold<TDocument>(Build.Projection, _code, _form, new DocumentReplacement<TDocument>(database, this).RunAsync)
        {
            Fallback = new BuildRebuild(database, Build),
        };

    public IProjectionTarget Of(BuildKey other) => new DocumentTarget<TDocument>(_database, other, _code);

    /// <summary>The statements that remove the documents of a deleted tenant.</summary>
    internal IEnumerable<NpgsqlBatchCommand> DeletesOf(string prefix) => TenantRows.Deletes(_database.Schema, Build, prefix);

    /// <summary>The stored form of a document, written by way of a buffer that the caller reuses.</summary>
    internal byte[] Write(TDocument document, ArrayBufferWriter<byte> json)
    {
        json.ResetWrittenCount();
        _form.Write(document, json);
        return _jsonb.ToStored(json.WrittenMemory).ToArray();
    }

    /// <summary>Reads a stored document.</summary>
    internal TDocument Parse(byte[] json, string key)
    {
        try
        {
            return JsonSerializer.Deserialize<TDocument>(_jsonb.FromStored(json).Span, Json) ?? throw BadDocument(key, null);
        }
        catch (Exception error) when (error is not DaybookException)
        {
            throw BadDocument(key, error);
        }
    }

    // jsonb does not keep the order of properties, so a type discriminator need not come first.
    private static JsonSerializerOptions WithTypes(JsonSerializerOptions given)
    {
        var options = new JsonSerializerOptions(given) { AllowOutOfOrderMetadataProperties = true };
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }

    /// <summary>A document of a sample may look up any other, so such a projection is folded whole.</summary>
    private DocumentFold<TDocument> Fold()
    {
        var code = Build.Sample is { } percent and < 100 && _code is not ILookupProjection<TDocument>
            ? new SampledProjection<TDocument>(_code, percent)
            : _code;
        var fold = new DocumentFold<TDocument>(Build.Projection, code, _form);
        ((IOriginFold)fold).Origins = _knownOrigins;
        return fold;
    }

    private DaybookException BadDocument(string key, Exception? error) =>
        PostgresErrors.BadDocument(_database, Table, key, typeof(TDocument), error);
}
