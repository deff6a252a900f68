namespace Daybook.Core.Partition;

/// <summary>What a partition's machine holds. It is read outside the turns, so it is approximate.</summary>
/// <param name="Window">The bytes of the command window.</param>
/// <param name="States">The bytes of the cached states.</param>
/// <param name="Unwritten">The bytes of the entries in flight.</param>
/// <param name="DirtyHeads">The number of heads that wait for a flush.</param>
internal readonly record struct PartitionMemory(long Window, long States, long Unwritten, int DirtyHeads);
