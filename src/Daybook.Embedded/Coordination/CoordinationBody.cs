using System.Text;
using Daybook.Coordination;

namespace Daybook.Embedded.Coordination;

/// <summary>Some or all leases and records of a <see cref="CoordinationState"/>, as a <see cref="CoordinationFile"/> holds them.</summary>
internal static class CoordinationBody
{
    private const int Deleted = -1;

    // 0 last version | 8 leases | 12 records
    // per lease: name (u8 length, UTF-8) | epoch; per record: key (u8 length, UTF-8) | version | value (i32 length, bytes)
    public static byte[] Of(CoordinationState state, IEnumerable<string> leases, IEnumerable<string> keys)
    {
        var (names, records) = (leases.ToList(), keys.ToList());
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content, Encoding.UTF8);
        writer.Write(state.LastVersion);
        writer.Write(names.Count);
        writer.Write(records.Count);
        foreach (var name in names)
        {
            WriteKey(writer, name);
            writer.Write(state.Epochs[name]);
        }
        foreach (var key in records)
        {
            var record = state.Records.GetValueOrDefault(key);
            WriteKey(writer, key);
            writer.Write(record?.Version ?? 0L);
            writer.Write(record?.Value.Length ?? Deleted);
            writer.Write((record?.Value ?? default).Span);
        }
        writer.Flush();
        return content.ToArray();
    }

    /// <summary>The state with the content of a body; null if the body is malformed.</summary>
    public static CoordinationState? TryApply(CoordinationState state, ArraySegment<byte> body)
    {
        using var reader = new BinaryReader(new MemoryStream(body.Array!, body.Offset, body.Count), Encoding.UTF8);
        try
        {
            return Apply(state, reader);
        }
        catch (EndOfStreamException)
        {
            return null;
        }
    }

    private static CoordinationState? Apply(CoordinationState state, BinaryReader reader)
    {
        state = state with { LastVersion = reader.ReadInt64() };
        var (leases, records) = (reader.ReadInt32(), reader.ReadInt32());
        for (var i = 0; i < leases; i++)
            state = state with { Epochs = state.Epochs.SetItem(ReadKey(reader), reader.ReadInt64()) };
        for (var i = 0; i < records; i++)
        {
            var (key, version, length) = (ReadKey(reader), reader.ReadInt64(), reader.ReadInt32());
            if (length < Deleted || length > reader.BaseStream.Length - reader.BaseStream.Position)
                return null;
            state = state.With(key, length == Deleted ? null : new CoordinationRecord(key, reader.ReadBytes(length), version));
        }
        return reader.BaseStream.Position < reader.BaseStream.Length ? null : state;
    }

    private static void WriteKey(BinaryWriter writer, string key)
    {
        var bytes = Encoding.UTF8.GetBytes(key);
        writer.Write((byte)bytes.Length);
        writer.Write(bytes);
    }

    private static string ReadKey(BinaryReader reader) => Encoding.UTF8.GetString(reader.ReadBytes(reader.ReadByte()));
}
