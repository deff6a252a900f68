using System.Diagnostics;
using System.Globalization;
using Xunit.Abstractions;

namespace Daybook.Deploys.Tests.Libraries;

public sealed class AllocationTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Opening_a_model_with_Noda_Time_allocates_at_most_twice_as_much_as_one_without()
    {
        var model = new Counting("e.Value.ToUnixTimeSeconds()") { Member = "DateTimeOffset", Value = "default" };

        var without = await MeasureAsync(model.Compile());
        var with = await MeasureAsync((model with { Member = $"{Counting.Noda} Instant" }).Compile());

        output.WriteLine($"A new process: {with[0]} bytes against {without[0]}. Its second book: {with[1]} against {without[1]}.");
        Assert.InRange(with[0], 0, 2 * without[0]);
        Assert.InRange(with[1], 0, 2 * without[1]);
    }

    private static async Task<long[]> MeasureAsync(CompiledCode code)
    {
        using var folder = new TemporaryFolder();
        code.Save(folder["counting.dll"]);
        using var process = Process.Start(new ProcessStartInfo("dotnet", [typeof(MeasuredStart).Assembly.Location, folder["counting.dll"]])
        {
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_GCHeapHardLimit"] = "0x20000000" },
        })!;
        try
        {
            var lines = await process.StandardOutput.ReadToEndAsync().WaitAsync(Wait.Limit);
            return [.. lines.Trim().Split('\n').Select(line => long.Parse(line, CultureInfo.InvariantCulture))];
        }
        finally
        {
            process.Kill();
        }
    }
}
