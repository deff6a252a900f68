using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>
/// Serializes a read model's documents as JSON, for use by read model stores. It can also return a document as it would be after saving and
/// reloading.
/// </summary>
/// <remarks>
/// Documents passed between events and to readers are copied through JSON, so results do not depend on batching. No copy is made if the
/// type is proven to be immutable and to round-trip unchanged.
/// </remarks>
/// <typeparam name="TDocument">The document type.</typeparam>
public sealed class DocumentForm<TDocument>
    where TDocument : class
{
    private readonly JsonTypeInfo<TDocument> _info;
    private readonly Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>? _kept;
    private readonly bool _isIdentity;
    private readonly RuntimeTypeCheck _runtimeTypes;

    /// <summary>
    /// Creates a JSON serializer for read model documents of this type. Throws if it finds that the type would lose data when saved and
    /// reloaded.
    /// </summary>
    /// <param name="json">How documents are written.</param>
    /// <param name="kept">
    /// Reproduces the store's changes to written JSON, such as reordering members, or null if it keeps the bytes. Such a store may turn -0
    /// into 0.
    /// </param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/>: JSON loses a member, or cannot read the type back; the message names the member and the
    /// remedy.
    /// </exception>
    public DocumentForm(JsonSerializerOptions json, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>? kept = null)
    {
        ArgumentNullException.ThrowIfNull(json);
        _kept = kept;
        var type = typeof(TDocument);
        if (TypeReflection.IsSupported)
        {
            json.MakeReadOnly(populateMissingResolver: true);
            StoredForms.Check("document", type, RoundTrip.Of(type, json, isExact: false));
            _isIdentity = RoundTrip.Of(type, json, isExact: true, keepsSignOfZero: kept is null).IsIdentity;
        }
        _info = InfoIn(json);
        _runtimeTypes = new(json);
    }

    internal JsonSerializerOptions Json => _info.Options;

    /// <summary>
    /// The shape of the document type, for a sink to store next to the documents: its text, and the text with a second line of details.
    /// Daybook 0.2.0 reads the first and skips the second.
    /// </summary>
    internal string[] RecordedShapes => [Shape.Text, $"{Shape.Text}\n{Shape.Details}"];

    private TypeShape Shape => field ??= new(StoredKind.State, typeof(TDocument).Name, typeof(TDocument), _info.Options);

    /// <summary>Describes how the type would misread documents of the recorded shapes; null if it reads them all.</summary>
    internal string? ChangesSince(IEnumerable<string> recorded)
    {
        var history = new ShapeHistory([.. from row in recorded
            let lines = row.Split('\n', 2)
            where ShapeParser.TryParse(lines[0]) is not null
            select new RecordedShape(Shape.Kind, Shape.Name, TypeShape.IdOf(lines[0]), lines[0])
            {
                Details = lines.ElementAtOrDefault(1),
            }]);
        return !history.HasOpened(Shape) && history.ChangesOf(Shape).FindAll(change => !history.IsInherited(change)) is [_, ..] changes
            ? ShapeChange.Join(changes)
            : null;
    }

    private static JsonTypeInfo<TDocument> InfoIn(JsonSerializerOptions json)
    {
        try
        {
            json.MakeReadOnly();
            return (JsonTypeInfo<TDocument>)json.GetTypeInfo(typeof(TDocument));
        }
        catch (Exception e) when (!TypeReflection.IsSupported && e is InvalidOperationException or NotSupportedException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                "This program runs without reflection, and no source-generated context includes the document type " +
                $"'{typeof(TDocument)}'. Add [JsonSerializable(typeof(…))] for it to the class marked with [BookModel].", e);
        }
    }

    /// <summary>Returns the document as it would be after being stored as JSON and read back.</summary>
    /// <exception cref="JsonException">It cannot be written or read back.</exception>
    /// <exception cref="ArgumentException">A text of it holds half of a surrogate pair. The document's own code may throw other
    /// exceptions.</exception>
    public TDocument Restore(TDocument document)
    {
        ArgumentNullException.ThrowIfNull(document);
        if (_isIdentity && document.GetType() == typeof(TDocument))
            return document;
        var written = new ArrayBufferWriter<byte>();
        Write(document, written);
        if (_runtimeTypes.Loss(document, typeof(TDocument)) is { } loss)
            throw new JsonException($"The document would lose data. {loss}");
        var stored = _kept is null ? written.WrittenMemory : _kept(written.WrittenMemory);
        return Read(stored.Span) ?? throw new JsonException("It is stored as null.");
    }

    /// <summary>Reads a document from its stored form.</summary>
    /// <exception cref="JsonException">It is no such document.</exception>
    internal TDocument? Read(ReadOnlySpan<byte> stored) => JsonSerializer.Deserialize(stored, _info);

    /// <summary>Serializes a read model document to the buffer as UTF-8 JSON.</summary>
    /// <remarks>Every read model store uses this format.</remarks>
    /// <exception cref="JsonException">It cannot be written.</exception>
    /// <exception cref="ArgumentException">A text of it holds half of a surrogate pair. The document's own code may throw other
    /// exceptions.</exception>
    public void Write(TDocument document, IBufferWriter<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(document);
        ArgumentNullException.ThrowIfNull(destination);
        using var writer = new Utf8JsonWriter(destination,
            new JsonWriterOptions { SkipValidation = true, Encoder = WholeTextEncoder.Instance });
        JsonSerializer.Serialize(writer, document, _info);
        writer.Flush();
    }
}
