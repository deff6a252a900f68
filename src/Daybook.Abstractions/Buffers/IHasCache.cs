namespace Daybook;

/// <summary>A ledger store with a cache in memory, which its book lists in its account.</summary>
internal interface IHasCache
{
    /// <summary>What the cache holds now, in bytes.</summary>
    long MemoryBytes { get; }

    long MostMemoryBytes { get; }
}
