using System.Diagnostics;

namespace Daybook.Hosting.Tests;

[Integration]
public sealed class ConsoleTests
{
    [Fact, Soak]
    public async Task Console_application_needs_no_asp_net_runtime()
    {
        using var folder = new TemporaryFolder();
        // this one has ASP.NET
        var output = AppContext.BaseDirectory.Replace("Daybook.Hosting.Tests", "Daybook.Hosting.Console", StringComparison.Ordinal);
        var program = Path.Combine(output, "Daybook.Hosting.Console");
        Assert.DoesNotContain("AspNetCore", await File.ReadAllTextAsync(program + ".runtimeconfig.json"), StringComparison.Ordinal);
        Assert.Equal("This program has started 1 times.", await RunAsync(program + ".dll", folder.Path));
        Assert.Equal("This program has started 2 times.", await RunAsync(program + ".dll", folder.Path));
    }

    private static async Task<string> RunAsync(string program, string folder)
    {
        using var process = Process.Start(new ProcessStartInfo("dotnet", ["exec", program, folder])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["Logging__LogLevel__Default"] = "None" },
        })!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, await errors);
        return output.Trim();
    }
}
