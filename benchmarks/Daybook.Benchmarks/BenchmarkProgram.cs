using System.CommandLine;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks;

/// <summary>The command line of a program that measures: one scenario by name, with options.</summary>
internal static class BenchmarkProgram
{
    /// <summary>Runs the scenario that the arguments name, in a new folder that is deleted afterwards.</summary>
    /// <returns>The exit code: 2 when the arguments are wrong.</returns>
    public static async Task<int> RunAsync(string[] args, IReadOnlyDictionary<string, IScenario> scenarios)
    {
        var words = new BenchmarkOptions(scenarios.Keys).Command(arguments => MeasureAsync(arguments, scenarios[arguments.Scenario]))
            .Parse(args);
        foreach (var mistake in words.Errors)
            Console.Error.WriteLine(mistake.Message);
        return words.Errors.Count > 0
            ? 2
            : await words.InvokeAsync(
                new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
    }

    private static async Task<int> MeasureAsync(BenchmarkArguments arguments, IScenario scenario)
    {
        if (BenchmarkOptions.MistakeIn(arguments, scenario) is { } mistake)
        {
            Console.Error.WriteLine(mistake);
            return 2;
        }
        var folder = Path.Combine(arguments.Data ?? Path.GetTempPath(), $"daybook-benchmark-{Environment.ProcessId}");
        Directory.CreateDirectory(folder);
        try
        {
            using var allocations = arguments.Allocations ? new AllocationSampler() : null;
            using var listener = arguments.Listen == TelemetryListener.Kinds[0] ? null : new TelemetryListener(arguments.Listen);
            await scenario.RunAsync(arguments, folder);
            allocations?.Print();
            return 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
