using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Headers that the application gave a command, by name. Format 3.</summary>
internal static class CustomHeaders
{
    public static void Write(RecordEncoder encoder, IReadOnlyDictionary<string, string> headers)
    {
        encoder.Require(format: 3);
        var place = encoder.BeginLength();
        foreach (var (name, value) in headers)
        {
            encoder.WriteText(name);
            encoder.WriteText(value);
        }
        encoder.EndLength(place);
    }

    public static Dictionary<string, string> Read(ReadOnlySpan<byte> block)
    {
        var headers = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var decoder = new RecordDecoder(block); !decoder.AtEnd;)
            headers[decoder.ReadText()] = decoder.ReadText();
        return headers;
    }
}
