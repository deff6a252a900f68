using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>What the tool needs to know about the <see cref="Remains"/> of deleted events.</summary>
internal sealed partial record EventJson
{
    /// <summary>The types of their lines.</summary>
    public const string Gap = Remains.GapType, Snapshot = Remains.SnapshotType;

    /// <inheritdoc cref="Remains.VersionsOf"/>
    public static int VersionsOf(RecordedEvent e) => Remains.VersionsOf(e);
}
