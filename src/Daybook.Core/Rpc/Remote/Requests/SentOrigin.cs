using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>Carries <see cref="CommandOptions.IsRebuilt"/> and <see cref="CommandOptions.Receipt"/> to another process. They take the
/// place of the result in the header of a request, which earlier releases skip.</summary>
internal static class SentOrigin
{
    /// <returns>An <see cref="EventData"/>, or null if there is nothing to carry.</returns>
    public static object? Pack(CommandOptions options)
    {
        if (options is { IsRebuilt: false, Receipt: null })
            return null;
        var flags = (int)(options.Receipt?.Privacy ?? 0) << 1 | (options.IsRebuilt ? 1 : 0);
        return new EventData("origin", (byte[])[(byte)flags, .. Encoding.UTF8.GetBytes(options.Receipt?.Text ?? "")]);
    }

    /// <summary>Reads the header of a request.</summary>
    public static CommandHeader ReadHeader(ref RecordDecoder decoder)
    {
        var start = decoder;
        var header = CommandHeader.Read(ref decoder);
        if (RecordedCommand.Read(ref start).Result() is not { Data.Span: [var flags, .. var text] })
            return header;
        var receipt = text.IsEmpty ? null
            : RequestReceipt.Parse(Encoding.UTF8.GetString(text)) with { Privacy = (RequestPrivacy)(flags >> 1) };
        return header with { Options = header.Options with { IsRebuilt = (flags & 1) != 0, Receipt = receipt } };
    }
}
