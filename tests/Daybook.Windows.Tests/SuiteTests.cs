using System.Xml.Linq;
using Daybook.Servers.Debian;
using Daybook.Servers.Windows;
using Xunit.Abstractions;

namespace Daybook.Windows.Tests;

/// <summary>Runs other test projects on .NET for Windows: the tests of all tiers, with campaigns of the usual length.</summary>
[Collection(nameof(UnderWine)), Soak]
public sealed class SuiteTests(SharedWine wine, ITestOutputHelper output) : IDisposable
{
    /// <summary>The only exclusions. Wine 8 cannot create ECDSA keys: its ncrypt.dll returns NTE_NOT_SUPPORTED.</summary>
    private const string WithoutEcdsa = "FullyQualifiedName!~.PluginCommandsTests. & FullyQualifiedName!~.UserFileTests.Joined_PEM_files";

    private static readonly XNamespace s_trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <param name="project">The test project.</param>
    /// <param name="required">A class that must have run, so that a lost <c>[Portable]</c> shows.</param>
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("Daybook.Embedded.Tests", "KilledProcessTests")]
    [InlineData("Daybook.Tiering.Tests", "RemovedBytesTests")]
    [InlineData("Daybook.Cli.Tests", "BackupCommandsTests")]
    [InlineData("Bank.Tests", "CommandTests")]
    public async Task Tests_pass_or_are_skipped_with_a_reason(string project, string required)
    {
        var run = await wine.DotnetAsync(_folder, "test", SharedWine.Built("tests", project), "--filter", WithoutEcdsa,
            "--settings", Wine.PathOf(Checkout.PathOf("tests", "Tiers", "ShortRun.runsettings")),
            "--logger", "trx", "--results-directory", ".");

        output.WriteLine(run.Succeeded().TrimEnd().Split('\n')[^1]);
        var results = XDocument.Load(Assert.Single(Directory.GetFiles(_folder.Path, "*.trx"))).Descendants(s_trx + "UnitTestResult")
            .ToLookup(result => (string?)result.Attribute("outcome"),
                result => (Name: (string)result.Attribute("testName")!, result.Value));
        foreach (var (reason, count) in results["NotExecuted"].CountBy(test => test.Value))
            output.WriteLine($"{count} skipped: {reason}");
        Assert.Contains(results["Passed"], test => test.Name.Contains($".{required}.", StringComparison.Ordinal));
        Assert.DoesNotContain(results["NotExecuted"], test => test.Value is "" || test.Value.Contains(nameof(SkipException)));
    }
}
