using System.Collections.Immutable;
using System.Text;

namespace Daybook.Core.Log;

/// <summary>
/// The headers that say which command a rejection or conflict was. They are written from level 0.3.0 on, and never for an accepted command.
/// </summary>
internal static class RejectionHeaders
{
    /// <summary>Separates the names of streams, which have no control characters.</summary>
    public const byte Separator = (byte)'\n';

    public const string Command = "daybook.command";
    public const string Streams = "daybook.streams";

    /// <param name="header">The header of the record.</param>
    /// <param name="command">The name of the command's type.</param>
    /// <param name="streams">The aggregates that it names, in order; null to leave them out.</param>
    public static CommandHeader Add(in CommandHeader header, string command, IEnumerable<StreamId>? streams)
    {
        var headers = new Dictionary<string, string>(header.Options.Headers ?? ImmutableDictionary<string, string>.Empty)
        {
            [Command] = command,
        };
        if (streams is null)
            headers.Remove(Streams);
        else
            headers[Streams] = string.Join((char)Separator, streams);
        return header with { Options = header.Options with { Headers = headers } };
    }

    /// <summary>The streams of a rejection or conflict in UTF-8, with a <see cref="Separator"/> between them; empty if the record does not
    /// name them.</summary>
    public static ReadOnlySpan<byte> StreamsIn(scoped in JournalRecord record) =>
        record.IsConflict && record.Outcome(default) is Outcome.Conflict conflict
            ? Encoding.UTF8.GetBytes(conflict.Stream.Value)
            : record.Command.Header(Streams);

    /// <summary>The streams of a rejection or conflict; empty if its record does not name them.</summary>
    public static StreamId[] StreamsOf(Outcome outcome, in CommandHeader header) => outcome switch
    {
        Outcome.Conflict conflict => [conflict.Stream],
        Outcome.Rejected when header.Options.Headers?.GetValueOrDefault(Streams) is { Length: > 0 } names =>
            [.. names.Split((char)Separator).Select(name => new StreamId(name))],
        _ => [],
    };

    /// <summary>The name of the command's type; null if the record does not have it.</summary>
    public static string? CommandOf(Outcome? outcome, in CommandHeader header) =>
        outcome is Outcome.Rejected or Outcome.Conflict ? header.Options.Headers?.GetValueOrDefault(Command) : null;
}
