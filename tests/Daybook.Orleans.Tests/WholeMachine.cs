namespace Daybook.Orleans.Tests;

/// <summary>Tests that keep all cores busy, and whose leases would expire beside other tests.</summary>
[CollectionDefinition(nameof(WholeMachine), DisableParallelization = true)]
public sealed class WholeMachine;
