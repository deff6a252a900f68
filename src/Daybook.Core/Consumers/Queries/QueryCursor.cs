using System.Buffers.Text;
using System.Linq.Expressions;
using System.Security.Cryptography;

namespace Daybook.Projections.Queries;

/// <summary>
/// The cursors of one query. A cursor is Base64url of: the format, a hash of the query, the key, each sort value, a part for each shortened
/// text, and a checksum. Release 0.2.0 reads format 1 and ignores those parts; format 2 marks a cursor that needs them. From level 0.7.0
/// on, all of that is encrypted. Before, anyone can compute the checksum, so the content is validated too.
/// </summary>
/// <param name="document">The document type.</param>
/// <param name="plan">The query as it was written.</param>
/// <param name="runsInSink">Whether the sink gets the values.</param>
/// <param name="tenantPrefix">The prefix of the tenant that the query is limited to; empty for none. Its cursors fit no other.</param>
internal sealed class QueryCursor(Type document, QueryPlan plan, bool runsInSink, string tenantPrefix = "")
{
    private const byte Format = 1;
    private const byte SharingFormat = 2;
    private const int HashLength = 6;

    public string Write(CursorPosition position, CursorCipher? cipher)
    {
        var content = Bytes(writer =>
        {
            writer.Write(position.Shortened.Values.Any(text => text.Shared > 0) ? SharingFormat : Format);
            writer.Write(QueryHash());
            writer.Write(position.Key);
            foreach (var value in position.Values)
                WriteValue(writer, value);
            foreach (var (sort, text) in position.Shortened)
                WriteShortened(writer, sort, text);
        });
        byte[] cursor = [.. content, .. Hash(content)];
        return Base64Url.EncodeToString(cipher?.Encrypt(cursor) ?? cursor);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is damaged, or from another query.</exception>
    public CursorPosition Read(string cursor, CursorCipher? cipher)
    {
        try
        {
            var bytes = Base64Url.DecodeFromChars(cursor);
            if (cipher is not null)
                bytes = cipher.Decrypt(bytes) ?? throw Damaged();
            if (bytes.Length <= 2 * HashLength || bytes[0] is not (Format or SharingFormat)
                || !bytes.AsSpan().EndsWith(Hash(bytes[..^HashLength])))
                throw Damaged();
            using var reader = new BinaryReader(new MemoryStream(bytes[1..^HashLength]));
            if (!reader.ReadBytes(HashLength).AsSpan().SequenceEqual(QueryHash()))
            {
                throw new DaybookException(ErrorCode.InvalidArgument,
                    "The cursor belongs to a query with other conditions or another order, or to another tenant. Request the first " +
                    "page, without a cursor.");
            }
            var key = reader.ReadString();
            var position = new CursorPosition(key, [.. plan.Order.Select(sort => ReadValue(reader, sort.Property.Kind))], []);
            while (reader.BaseStream.Position < reader.BaseStream.Length)
                ReadShortened(reader, position);
            return position;
        }
        catch (Exception error) when (error is FormatException or IOException)
        {
            throw Damaged();
        }
    }

    private static void WriteShortened(BinaryWriter writer, int sort, ShortText text)
    {
        writer.Write7BitEncodedInt(sort);
        writer.Write(text.Hash);
        writer.Write7BitEncodedInt(text.Shared);
        writer.Write(text.SharedHash);
        writer.Write(text.Rest);
    }

    private void ReadShortened(BinaryReader reader, CursorPosition position)
    {
        var sort = reader.Read7BitEncodedInt();
        if (position.Values.ElementAtOrDefault(sort) is not { } start || plan.Order[sort].Property.Kind != QueryValueKind.Text)
            throw Damaged();
        var text = new ShortText(start, reader.ReadUInt64(), reader.Read7BitEncodedInt(), reader.ReadUInt64(), reader.ReadString());
        position.Shortened[sort] = text.Shared >= 0 ? text : throw Damaged();
    }

    /// <summary>Leaves out the bounds of ranges, which may move between two pages, as the current time does.</summary>
    private byte[] QueryHash() => Hash(Bytes(writer =>
    {
        writer.Write(document.Name);
        writer.Write(tenantPrefix.Length == 0 ? plan.KeyPrefix ?? "" : $"{tenantPrefix}\0{plan.KeyPrefix}");
        writer.Write(plan.Filters.Count);
        foreach (var filter in plan.Filters)
        {
            WriteProperty(writer, filter.Property);
            writer.Write((int)filter.Operator);
            WriteValue(writer, filter.Operator is ExpressionType.Equal or ExpressionType.NotEqual ? filter.Value : null);
        }
        foreach (var sort in plan.Order)
        {
            WriteProperty(writer, sort.Property);
            writer.Write(sort.IsDescending);
        }
    }));

    private static void WriteProperty(BinaryWriter writer, QueryProperty property)
    {
        writer.Write(string.Join('\0', property.Path));
        writer.Write((int)property.Kind);
    }

    private static void WriteValue(BinaryWriter writer, string? value)
    {
        writer.Write(value is not null);
        if (value is not null)
            writer.Write(value);
    }

    private string? ReadValue(BinaryReader reader, QueryValueKind kind)
    {
        var value = reader.ReadBoolean() ? reader.ReadString() : null;
        var isForeign = runsInSink && kind == QueryValueKind.Number && value == QueryValue.Least;
        return isForeign || QueryValue.Parse(value, kind) is null ? throw Damaged() : value;
    }

    private static byte[] Bytes(Action<BinaryWriter> write)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        write(writer);
        return stream.ToArray();
    }

    private static byte[] Hash(byte[] content) => SHA256.HashData(content)[..HashLength];

    private static DaybookException Damaged() => new(ErrorCode.InvalidArgument,
        "The cursor is damaged, or is from another book or from before an upgrade. Pass the cursor of the previous page unchanged, or " +
        "none for the first page.");
}
