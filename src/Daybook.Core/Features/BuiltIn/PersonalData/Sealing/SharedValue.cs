using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>A result or the detail of a rejection that needs the keys of all its subjects, so that forgetting any of them erases it. It is
/// written from level 0.4.0 on. Layout in docs/internals/journal-format.md.</summary>
/// <param name="Subjects">The subjects.</param>
/// <param name="Data">The JSON of the value, encrypted.</param>
internal sealed record SharedValue(IReadOnlyList<string> Subjects, byte[] Data)
{
    private const string Start = """{"$personal":{},"$all":""";

    /// <returns>Null for a value of another form.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static SharedValue? Read(ReadOnlySpan<byte> stored)
    {
        if (stored.Length < Start.Length || !Ascii.Equals(stored[..Start.Length], Start))
            return null;
        try
        {
            var all = JsonElement.Parse(stored).GetProperty("$all");
            return new([.. all.GetProperty("subjects").EnumerateArray().Select(subject => subject.GetString()!)],
                all.GetProperty("value").GetBytesFromBase64());
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"An outcome with personal data is damaged: {e.Message}", e);
        }
    }

    /// <summary>The stored form of a value.</summary>
    public static byte[] Encrypt(IReadOnlyList<SubjectKey> keys, ReadOnlySpan<byte> json)
    {
        var subjects = string.Join(',', keys.Select(key => $"\"{JsonEncodedText.Encode(key.Subject)}\""));
        var data = Convert.ToBase64String(SealedData.Encrypt(KeyOf(keys), ContextOf(keys), json));
        return Encoding.UTF8.GetBytes($$"""{{Start}}{"subjects":[{{subjects}}],"value":"{{data}}"},"$whole":true}""");
    }

    /// <param name="keys">The keys of <see cref="Subjects"/>, in their order.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public byte[] Decrypt(IReadOnlyList<SubjectKey> keys) =>
        SealedData.Decrypt(KeyOf(keys), ContextOf(keys), Data, $"An outcome about the data subjects '{string.Join("', '", Subjects)}'");

    private static byte[] KeyOf(IReadOnlyList<SubjectKey> keys) => HKDF.DeriveKey(
        HashAlgorithmName.SHA256, [.. keys.SelectMany(key => key.Key.ToArray())], SHA256.HashSizeInBytes, info: "daybook.all"u8.ToArray());

    private static string ContextOf(IReadOnlyList<SubjectKey> keys) =>
        SealedPart.ContextOf(PersonalValues.Name, string.Join('\n', keys.Select(key => key.Subject)));
}
