using System.Security.Cryptography;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Identifies a record of a partition's own stream among its copies.</summary>
/// <param name="Name">The same for all copies.</param>
/// <param name="IsNotice">True for a notice to the application. Every partition records it under its own command id,
/// so it is known by its content. The other records are about timers, and known by their command.</param>
/// <param name="IsCopy">Whether it has the header <see cref="CustomHeaders.Copy"/>.</param>
internal readonly record struct OwnRecord(string Name, bool IsNotice, bool IsCopy)
{
    /// <summary>The key of the note with the partition that gets it without the header, plus 1.</summary>
    public string HomeKey => $"{Name}/home";

    public static bool Is(in JournalRecord record) =>
        record is { IsAccepted: true, Groups: { Left: 1 } only } && PartitionMap.IsOwnStream(only.Next().Stream);

    public static OwnRecord Of(in JournalRecord record)
    {
        var group = record.Groups.Next();
        var events = new RecordDecoder(group.Events);
        return !group.HasExpired && !EngineEvents.OfTimers.Contains(TypeNames.Of(StoredEvent.Read(ref events).Type))
            ? new($"notice/{Convert.ToHexString(SHA256.HashData(group.Events), 0, 16)}", IsNotice: true, IsCopy: false)
            : new($"{PlacedCommands.NameOf(record.Command)}/own", IsNotice: false, CustomHeaders.IsCopy(record.Command.Metadata()));
    }
}
