using System.Diagnostics;

namespace Bank.Tests.Import;

/// <summary>A machine without ICU runs .NET in its invariant mode, where accents cannot be composed.</summary>
[Integration]
public sealed class WithoutIcuTests
{
    [Fact]
    public async Task Decomposed_accent_is_refused_instead_of_getting_another_id()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("f.csv", Journal.BeancountText("x Caf\u00E9 1 \u20AC", "x Cafe\u0301 -1 \u20AC"));
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "Bank.dll"), "import", file, "--exit"])
        {
            WorkingDirectory = folder.Path,
            RedirectStandardError = true,
            Environment = { ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1" },
        };

        using var bank = Process.Start(start)!;
        var error = await bank.StandardError.ReadToEndAsync();
        await bank.WaitForExitAsync();

        Assert.StartsWith($"bank: {file}, row 3: its text needs the ICU library", error, StringComparison.Ordinal);
        Assert.Equal(2, bank.ExitCode);
    }
}
