using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.Events"/>: a command of one partition and its events.</summary>
internal readonly ref struct EventsRecord(RecordedCommand command, long resultVersion, EventGroups groups)
{
    public RecordedCommand Command { get; } = command;

    /// <summary>The version reported to the client.</summary>
    public long ResultVersion { get; } = resultVersion;

    public EventGroups Groups { get; } = groups;

    /// <summary>Writes everything before the groups, which the caller writes.</summary>
    public static void Write(RecordEncoder encoder, in CommandHeader header, long resultVersion, int groups)
    {
        header.Write(encoder);
        encoder.WriteVarint(resultVersion);
        encoder.WriteVarint(groups);
    }

    /// <summary>The same with the header of another record.</summary>
    public static void Write(RecordEncoder encoder, RecordedCommand command, long resultVersion, int groups)
    {
        encoder.WriteRaw(command.Bytes);
        encoder.WriteVarint(resultVersion);
        encoder.WriteVarint(groups);
    }

    public static EventsRecord Read(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return Read(ref decoder);
    }

    /// <summary>Reads the header alone.</summary>
    public static RecordedCommand CommandOf(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        return RecordedCommand.Read(ref decoder);
    }

    /// <summary>The part that a decision shares.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    internal static EventsRecord Read(scoped ref RecordDecoder decoder) =>
        new(RecordedCommand.Read(ref decoder), decoder.ReadVarint(), EventGroups.Read(ref decoder));
}
