using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>
/// The definition of an index on a read model, for storage providers. It orders documents by the indexed properties, then by ascending
/// document key.
/// </summary>
/// <param name="columns">At least one.</param>
[Experimental("DAYBOOK900")]
public sealed class QueryIndex(IReadOnlyList<QuerySort> columns)
{
    /// <summary>The indexed properties, with their directions.</summary>
    public IReadOnlyList<QuerySort> Columns { get; } = columns ?? throw new ArgumentNullException(nameof(columns));

    /// <summary>Returns the indexes that a projection declares, without duplicates.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a property cannot be indexed.</exception>
    public static IReadOnlyList<QueryIndex> Of<TDocument>(IDocumentProjection<TDocument> projection, JsonSerializerOptions json)
        where TDocument : class
    {
        var indexes = new DocumentIndexes<TDocument>(json);
        (projection as IIndexedProjection<TDocument>)?.DeclareIndexes(indexes);
        return [.. indexes.Declared.DistinctBy(index => index.ToString())];
    }

    /// <inheritdoc cref="DocumentIndexes{TDocument}.Unproved"/>
    internal static string[] UnprovedIn<TDocument>(IDocumentProjection<TDocument> projection, IReadModel<TDocument> model)
        where TDocument : class
    {
        if (projection is not IIndexedProjection<TDocument> indexed || model is not IQueryableReadModel<TDocument> queried)
            return [];
        try
        {
            var indexes = new DocumentIndexes<TDocument>(queried.Json);
            indexed.DeclareIndexes(indexes);
            return [.. indexes.Unproved];
        }
        catch (DaybookException invalid) when (invalid.Code == ErrorCode.InvalidArgument)
        {
            return []; // a sink that has indexes rejects it
        }
    }

    /// <summary>
    /// Returns the start of a stored document key that identifies its tenant, up to but excluding the first slash. Returns null if the key
    /// belongs to no tenant.
    /// </summary>
    public static string? TenantOf(string? key) =>
        TenantScope.IsMarked(key) && key!.IndexOf('/', StringComparison.Ordinal) is var end and > 0 ? key[..end] : null;

    /// <summary>
    /// Encodes the values of a document's indexed properties as one byte array. Comparing such arrays byte by byte sorts the documents in
    /// the index's order.
    /// </summary>
    /// <remarks>
    /// Returns null if a value does not match its column's kind. The first byte is never 0. Sinks store these bytes, so a change to the
    /// encoding must also change <see cref="ToString"/>.
    /// </remarks>
    public byte[]? EntryOf(JsonElement document)
    {
        var entry = new List<byte>();
        foreach (var column in Columns)
        {
            if (QueryValue.Parse(JsonConditions.TextAt(document, column.Property), column.Property.Kind) is not { } value)
                return null;
            entry.AddRange(Encode(value, column));
        }
        return [.. entry];
    }

    /// <summary>Returns the index definition as text. Identical definitions give the same text.</summary>
    public override string ToString() => string.Join(", ", Columns.Select(column =>
        $"{string.Concat(column.Property.Path.Select(name => $"[{JsonEncodedText.Encode(name)}]"))} {column.Property.Kind}" +
        (column.IsDescending ? " descending" : "")));

    /// <summary>The sign, the magnitude unless it is a text, and the text with a terminator. No result is the start of another, and none
    /// starts with 0 or 255.</summary>
    internal static byte[] Encode(QueryValue value, QuerySort column)
    {
        var start = column.Property.Kind == QueryValueKind.Text ? 1 : 9;
        var bytes = new byte[start + Encoding.UTF8.GetByteCount(value.Text) + 1];
        bytes[0] = (byte)(value.Sign + 2);
        if (start > 1)
            BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(1), value.Magnitude ^ long.MinValue);
        Encoding.UTF8.GetBytes(value.Text, bytes.AsSpan(start));
        for (var i = start; i < bytes.Length - 1; i++)
            bytes[i]++; // U+0000 must sort after the terminator
        for (var i = 0; i < bytes.Length; i++)
        {
            if (column.IsDescending != (i > 0 && value.Sign < 0))
                bytes[i] = (byte)~bytes[i];
        }
        return bytes;
    }
}
