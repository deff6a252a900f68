using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>The body of a <see cref="RecordKind.RecoveryPackedCommands"/> record. Commands are in the order of their records, so most
/// locations are a short step from the one before.</summary>
internal static class PackedCommands
{
    /// <summary>Any greater step is a number of bytes within the entry.</summary>
    private const int Anywhere = 0, NextEntry = 1;

    public static void Write(RecordEncoder encoder, ReadOnlySpan<KeyValuePair<Guid, Location>> commands)
    {
        var before = default(Location);
        foreach (var (id, at) in commands)
        {
            encoder.WriteGuid(id);
            var isInLedger = !before.IsNone && at.Ledger == before.Ledger;
            if (isInLedger && at.Entry == before.Entry && at.Byte - before.Byte > NextEntry)
            {
                encoder.WriteVarint(at.Byte - before.Byte);
            }
            else if (isInLedger && at.Entry == before.Entry + 1)
            {
                encoder.WriteVarint(NextEntry);
                encoder.WriteVarint(at.Byte);
            }
            else
            {
                encoder.WriteVarint(Anywhere);
                encoder.WriteLocation(at);
            }
            before = at;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Read(RecordDecoder decoder, CommandWindow window)
    {
        for (var at = default(Location); !decoder.AtEnd;)
        {
            var id = new CommandId(decoder.ReadGuid());
            at = decoder.ReadCount() switch
            {
                Anywhere => decoder.ReadLocation(),
                NextEntry => new Location(at.Ledger, at.Entry + 1, decoder.ReadCount()),
                var step => at with { Byte = at.Byte + step },
            };
            window.Add(id, at);
        }
    }
}
