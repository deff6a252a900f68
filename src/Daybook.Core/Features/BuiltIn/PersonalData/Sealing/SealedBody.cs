using System.Buffers;
using System.Buffers.Text;
using System.Text.Json;

namespace Daybook.Core.Features;

/// <summary>
/// The JSON of an event whose personal members are encrypted: <c>{"$personal":{"customer/17":"…"},"amount":3}</c>. What is encrypted are
/// the members as they stood in the object: <c>"name":"Ann","city":"Bonn"</c>.
/// </summary>
internal static class SealedBody
{
    /// <summary>The name of the member with the encrypted parts.</summary>
    public const string Member = "$personal";

    private static ReadOnlySpan<byte> Start => "{\"$personal\":{"u8;

    public static bool Is(ReadOnlySpan<byte> body) => body.StartsWith(Start);

    /// <summary>Whether a body has encrypted members about a subject.</summary>
    public static bool IsAbout(string subject, ReadOnlySpan<byte> body) =>
        Is(body) && Read(body, out _).Exists(found => found.Subject == subject);

    /// <summary>Whether a body that can be read has encrypted members about any other subject. It allocates nothing.</summary>
    public static bool IsAboutOthers(string subject, ReadOnlySpan<byte> body)
    {
        if (!Is(body))
            return false;
        var reader = new Utf8JsonReader(body[(Start.Length - 1)..]);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (!reader.ValueTextEquals(subject))
                return true;
            reader.Read();
        }
        return false;
    }

    /// <summary>Where the first such object begins inside other JSON; -1 if there is none.</summary>
    public static int IndexIn(ReadOnlySpan<byte> json) => json.IndexOf(Start);

    /// <summary>Puts an object together.</summary>
    /// <param name="body">The object as the serializer wrote it.</param>
    /// <param name="plain">The places of the members that stay readable.</param>
    /// <param name="encrypted">The others, by subject.</param>
    public static ReadOnlyMemory<byte> Write(ReadOnlySpan<byte> body, List<Range> plain, List<(string Subject, byte[] Data)> encrypted)
    {
        var written = new ArrayBufferWriter<byte>(body.Length * 2);
        written.Write(Start);
        foreach (var (subject, data) in encrypted)
        {
            written.Write(written.WrittenCount == Start.Length ? "\""u8 : ",\""u8);
            written.Write(JsonEncodedText.Encode(subject).EncodedUtf8Bytes);
            written.Write("\":\""u8);
            Base64.EncodeToUtf8(data, written.GetSpan(Base64.GetMaxEncodedToUtf8Length(data.Length)), out _, out var length);
            written.Advance(length);
            written.Write("\""u8);
        }
        written.Write("}"u8);
        foreach (var member in plain)
        {
            written.Write(","u8);
            written.Write(body[member]);
        }
        written.Write("}"u8);
        return written.WrittenMemory;
    }

    /// <summary>The subjects of an object, each with its encrypted members.</summary>
    /// <param name="body">The object.</param>
    /// <param name="plain">The other members, as they stand in it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static List<(string Subject, byte[] Data)> Read(ReadOnlySpan<byte> body, out ReadOnlySpan<byte> plain)
    {
        try
        {
            var subjects = new List<(string, byte[])>(1);
            var reader = new Utf8JsonReader(body);
            for (var i = 0; i < 3; i++)
                reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var subject = reader.GetString()!;
                reader.Read();
                subjects.Add((subject, reader.GetBytesFromBase64()));
            }
            plain = body[(int)reader.BytesConsumed..^1].TrimStart((byte)',');
            return subjects;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or ArgumentOutOfRangeException)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"The body of an event with personal data is damaged: {e.Message}", e);
        }
    }
}
