using System.Text;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Files;

namespace Daybook.Core.Operations;

/// <summary>A line of an export that does not name its transaction yet.</summary>
/// <param name="Line">The event.</param>
/// <param name="InRecord">How many events its record has.</param>
/// <param name="Share">What that record contributes to a transaction; null if it has its whole command.</param>
internal sealed record WaitingLine(EventJson Line, int InRecord, RecordShare? Share);

/// <summary>Keeps any number of lines in a temporary file. Add all, and then read them.</summary>
internal sealed class WaitingLines : IDisposable
{
    private readonly BinaryWriter _writer = new(TemporaryFile.Create(bufferSize: 64 * 1024));

    private long _count;

    public void Add(WaitingLine line)
    {
        _writer.Write(JsonSerializer.Serialize(line, RecordPageJson.Relaxed.WaitingLine));
        _count++;
    }

    public IEnumerable<WaitingLine> Read()
    {
        _writer.BaseStream.Position = 0;
        using var reader = new BinaryReader(_writer.BaseStream, Encoding.UTF8, leaveOpen: true);
        for (var left = _count; left > 0; left--)
            yield return JsonSerializer.Deserialize(reader.ReadString(), RecordPageJson.Relaxed.WaitingLine)!;
    }

    public void Dispose() => _writer.Dispose();
}
