namespace Daybook.ZooKeeper.Tests.Client;

/// <summary>Tests that count the reconnects or the allocations of the whole process, and therefore run alone.</summary>
[CollectionDefinition(nameof(ProcessCounters), DisableParallelization = true)]
public sealed class ProcessCounters;
