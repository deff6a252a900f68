using System.Buffers.Text;
using System.Linq.Expressions;
using System.Security.Cryptography;

namespace Daybook.Projections.Queries;

/// <summary>
/// The cursors of one query. A cursor is Base64url of: the format (1), a hash of the query, the key, each sort value, and a checksum.
/// Anyone can compute the checksum, so the content is validated too.
/// </summary>
internal sealed class QueryCursor(Type document, QueryPlan plan)
{
    private const byte Format = 1;
    private const int HashLength = 6;

    public string Write(QueryPosition position)
    {
        var content = Bytes(writer =>
        {
            writer.Write(Format);
            writer.Write(QueryHash());
            writer.Write(position.Key);
            foreach (var value in position.Values)
                WriteValue(writer, value);
        });
        byte[] cursor = [.. content, .. Hash(content)];
        return Base64Url.EncodeToString(cursor);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is damaged, or from another query.</exception>
    public QueryPosition Read(string cursor)
    {
        try
        {
            var bytes = Base64Url.DecodeFromChars(cursor);
            if (bytes.Length <= 2 * HashLength || bytes[0] != Format || !bytes.AsSpan().EndsWith(Hash(bytes[..^HashLength])))
                throw Damaged();
            using var reader = new BinaryReader(new MemoryStream(bytes[1..^HashLength]));
            if (!reader.ReadBytes(HashLength).AsSpan().SequenceEqual(QueryHash()))
            {
                throw new DaybookException(ErrorCode.InvalidArgument,
                    "The cursor belongs to a query with other conditions or another order. Request the first page, without a cursor.");
            }
            var key = reader.ReadString();
            return new QueryPosition(key, [.. plan.Order.Select(sort => ReadValue(reader, sort.Property.Kind))]);
        }
        catch (Exception error) when (error is FormatException or IOException)
        {
            throw Damaged();
        }
    }

    /// <summary>Leaves out the bounds of ranges, which may move between two pages, as the current time does.</summary>
    private byte[] QueryHash() => Hash(Bytes(writer =>
    {
        writer.Write(document.Name);
        writer.Write(plan.KeyPrefix ?? "");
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

    private static string? ReadValue(BinaryReader reader, QueryValueKind kind)
    {
        var value = reader.ReadBoolean() ? reader.ReadString() : null;
        return QueryValue.Parse(value, kind) is null ? throw Damaged() : value;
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
        "The cursor is damaged. Pass the cursor of the previous page unchanged, or none for the first page.");
}
