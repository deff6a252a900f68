using System.Text.Json;
using System.Text.Unicode;
using Daybook.Core.Features;

namespace Daybook.Orleans.Storage;

/// <summary>Writes bytes that are a JSON object as they are, so that people can read them in a stream, and all others as Base64. Either
/// way the same bytes come back.</summary>
internal sealed class EmbeddedJsonConverter : CommandBodyConverter
{
    /// <summary>Readers stop at a depth of 64, and the object is nested in an event or a report.</summary>
    private const int MaxDepth = 48;

    protected override bool IsObject(byte[] value)
    {
        if (value is not [(byte)'{', .., (byte)'}'] || !Utf8.IsValid(value))
            return false;
        try
        {
            var reader = new Utf8JsonReader(value, new JsonReaderOptions { MaxDepth = MaxDepth });
            return reader.Read() && reader.TrySkip() && reader.BytesConsumed == value.Length;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
