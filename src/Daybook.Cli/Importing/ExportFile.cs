using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Daybook.Core.Operations;

namespace Daybook.Cli.Importing;

/// <summary>An event in an <see cref="ExportFile"/>.</summary>
/// <param name="Number">Its line, from 1.</param>
/// <param name="Event">The event as the exported book had it.</param>
internal sealed record ExportLine(long Number, RecordedEvent Event);

/// <summary>A file that <c>daybook export</c> wrote. It stays open, so that every pass reads the same file.</summary>
internal sealed class ExportFile : IDisposable
{
    /// <summary>A body can have the default depth of 64, and is nested in its line.</summary>
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web) { MaxDepth = 65 };

    private readonly string _path;
    private readonly FileStream _file;

    private ExportFile(string path, FileStream file) => (_path, _file) = (path, file);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it does not exist, or is a pipe.</exception>
    public static ExportFile Open(string path)
    {
        if (!File.Exists(path))
            throw new DaybookException(ErrorCode.InvalidArgument, $"The file '{path}' does not exist. Create it with 'daybook export'.");
        var file = File.OpenRead(path);
        if (file.CanSeek)
            return new ExportFile(path, file);
        file.Dispose();
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{path}' is a pipe, but the import reads its input several times. Save the export to a file first.");
    }

    /// <summary>Reads the events from the start. Blank lines and unknown members are ignored.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a line is not an event.</exception>
    public IEnumerable<ExportLine> Read(CancellationToken cancellationToken)
    {
        // Latin-1 keeps the bytes, so invalid UTF-8 is found in its own line. A byte order mark selects another encoding.
        _file.Position = 0;
        using var reader = new StreamReader(_file, Encoding.Latin1, detectEncodingFromByteOrderMarks: true, leaveOpen: true);
        for (var number = 1L; reader.ReadLine() is { } line; number++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var encoding = reader.CurrentEncoding.CodePage == Encoding.Latin1.CodePage ? Encoding.Latin1 : Encoding.UTF8;
            if (!string.IsNullOrWhiteSpace(line))
                yield return new ExportLine(number, Parse(number, encoding.GetBytes(line)));
        }
    }

    /// <summary>An error that names a line.</summary>
    public DaybookException ErrorAt(long number, string problem, ErrorCode code = ErrorCode.InvalidArgument, Exception? cause = null) =>
        new(code, $"Line {number} of '{_path}': {problem}", cause);

    public void Dispose() => _file.Dispose();

    private static string? ProblemOf(EventJson e) => e switch
    {
        { Stream: null } => "\"stream\" is missing.",
        { Type: null or "" } => "\"type\" is missing.",
        { Version: < 1 } => "\"version\" is missing or less than 1.",
        { Partition: < 0 } or { Offset: < 0 } => "\"partition\" and \"offset\" must not be negative.",
        _ when e.CommandId == Guid.Empty => "\"commandId\" is missing.",
        _ when e.Time == default => "\"time\" is missing.",
        _ when e.Base64 is null == (e.Data.ValueKind == JsonValueKind.Undefined) => "The body must be in either \"data\" or \"base64\".",
        _ when e.Headers?.Values.Any(value => value is null) == true => "The values of \"headers\" must be strings.",
        _ => null,
    };

    private RecordedEvent Parse(long number, byte[] line)
    {
        if (!Utf8.IsValid(line))
            throw ErrorAt(number, "The text is not valid UTF-8.");
        try
        {
            var e = JsonSerializer.Deserialize<EventJson>(line, s_json) ?? throw new JsonException();
            return ProblemOf(e) is { } problem ? throw new DaybookException(ErrorCode.InvalidArgument, problem)
                : (e.Tags is { Count: < 2 } ? e with { Tags = null } : e).ToEvent();
        }
        catch (JsonException error)
        {
            var where = error.Path is ['$', '.', .. var member] ? $" in \"{member}\"" : "";
            throw ErrorAt(number, $"Invalid JSON{where}. Each line must be one event, as 'daybook export' writes it.", cause: error);
        }
        catch (DaybookException error)
        {
            throw ErrorAt(number, error.Message, error.Code, error);
        }
    }
}
