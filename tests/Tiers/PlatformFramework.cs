using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Daybook.Tiers;

/// <summary>
/// The test framework of every test project. Outside Linux it skips integration and soak tests unless they are marked
/// <see cref="PortableAttribute"/>. A new test therefore needs no further mark to use a Debian server, a shell or signals.
/// </summary>
internal sealed class PlatformFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    public const string SkipReason = "Needs Linux: integration and soak tests may use its servers and tools, unless marked [Portable].";

    /// <summary>The test runner blocks two threads of the pool for the whole run. With two cores that is the pool's minimum, and the tests
    /// would stall for seconds whenever the pool shrinks to it.</summary>
    static PlatformFramework()
    {
        ThreadPool.GetMinThreads(out var workers, out var ports);
        ThreadPool.SetMinThreads(workers + 2, ports);
    }

    protected override ITestFrameworkDiscoverer CreateDiscoverer(IAssemblyInfo assemblyInfo) => OperatingSystem.IsLinux()
        ? base.CreateDiscoverer(assemblyInfo)
        : new Discoverer(assemblyInfo, SourceInformationProvider, DiagnosticMessageSink);

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) => OperatingSystem.IsLinux()
        ? base.CreateExecutor(assemblyName)
        : new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    /// <summary>Skips a whole method, so that the data of a theory is not computed.</summary>
    private sealed class Discoverer(IAssemblyInfo assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkDiscoverer(assembly, sources, diagnostics)
    {
        protected override bool FindTestsForMethod(
            ITestMethod testMethod, bool includeSourceInformation, IMessageBus messageBus, ITestFrameworkDiscoveryOptions discoveryOptions)
        {
            if (!testMethod.Method.GetCustomAttributes(typeof(FactAttribute)).Any())
                return true;
            var skipped = new XunitSkippedDataRowTestCase(DiagnosticMessageSink, discoveryOptions.MethodDisplayOrDefault(),
                discoveryOptions.MethodDisplayOptionsOrDefault(), testMethod, SkipReason);
            return skipped.Traits.ContainsKey("Tier") && !skipped.Traits.ContainsKey("Platform")
                ? ReportDiscoveredTestCase(skipped, includeSourceInformation, messageBus)
                : base.FindTestsForMethod(testMethod, includeSourceInformation, messageBus, discoveryOptions);
        }
    }

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override ITestFrameworkDiscoverer CreateDiscoverer() =>
            new Discoverer(AssemblyInfo, SourceInformationProvider, DiagnosticMessageSink);

        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    /// <summary>Reports the skipped tests without their fixtures, which xunit would otherwise start.</summary>
    private sealed class Runner(
        ITestAssembly assembly, IEnumerable<IXunitTestCase> tests, IMessageSink diagnostics, IMessageSink results,
        ITestFrameworkExecutionOptions options) : XunitTestAssemblyRunner(assembly, tests, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionAsync(IMessageBus messageBus, ITestCollection testCollection,
            IEnumerable<IXunitTestCase> testCases, CancellationTokenSource cancellationTokenSource)
        {
            var isSkipped = testCases.ToLookup(test => test.SkipReason == SkipReason);
            var summary = isSkipped.Contains(false)
                ? await base.RunTestCollectionAsync(messageBus, testCollection, isSkipped[false], cancellationTokenSource)
                : new RunSummary();
            foreach (var test in isSkipped[true])
                summary.Aggregate(await test.RunAsync(DiagnosticMessageSink, messageBus, [], new(), cancellationTokenSource));
            return summary;
        }
    }
}
