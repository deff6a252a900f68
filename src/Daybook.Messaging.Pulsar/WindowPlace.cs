using System.Globalization;
using DotPulsar;
using DotPulsar.Abstractions;

namespace Daybook.Messaging.Pulsar;

/// <summary>
/// A message's place among those that were sent together, without waiting for receipts. Each message carries it, so that the next
/// publisher can tell from the topic alone whether one of them is missing.
/// </summary>
/// <param name="Ledger">The ledger of the last message that Pulsar had acknowledged before.</param>
/// <param name="Entry">That message's entry.</param>
/// <param name="Index">Counts from 1 after that message; 0 if there was none.</param>
internal readonly record struct WindowPlace(ulong Ledger, ulong Entry, int Index)
{
    internal const string Header = "daybook-window";

    /// <summary>Returns the default for a message of an earlier release.</summary>
    internal static WindowPlace Of(IMessage message) => message.Properties.GetValueOrDefault(Header)?.Split('-') is [var l, var e, var i]
        && ulong.TryParse(l, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var ledger)
        && ulong.TryParse(e, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var entry)
        && int.TryParse(i, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var index)
        ? new WindowPlace(ledger, entry, index)
        : default;

    /// <summary>Whether a message that was stored under this id must follow all earlier ones of its window.</summary>
    internal bool IsGapless(MessageId id) => Index <= 1 || (id.LedgerId == Ledger && id.EntryId == Entry + (ulong)Index);

    /// <summary>The length is fixed, so that messages can be compared by size before they have a place.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Ledger:x16}-{Entry:x16}-{Index:x3}");
}
