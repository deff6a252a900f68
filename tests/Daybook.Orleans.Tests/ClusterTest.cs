using Xunit.Abstractions;

namespace Daybook.Orleans.Tests;

/// <summary>A test whose clusters write the end of their logs to its output, which is shown when it fails.</summary>
public abstract class ClusterTest
{
    private static readonly AsyncLocal<ITestOutputHelper> s_output = new();

    protected ClusterTest(ITestOutputHelper output) => s_output.Value = output;

    /// <summary>The output of the running test; null if its class does not derive from this one.</summary>
    internal static ITestOutputHelper? Output => s_output.Value;
}
