using System.IO.Compression;
using Bank.Tests.Releases;
using Bank.Tests.Running;

namespace Bank.Tests.Import;

/// <summary>Imports into the data folders that the Bank of each release wrote.</summary>
[Integration]
public sealed class EarlierFolderTests
{
    [Theory, MemberData(nameof(EarlierBankTests.Releases), MemberType = typeof(EarlierBankTests))]
    public async Task Repeated_import_adds_nothing(string release)
    {
        using var folder = new TemporaryFolder();
        await ZipFile.ExtractToDirectoryAsync(Checkout.PathOf("tests", "Releases", release, "books", "bank.zip"), folder.Path);

        var run = await InProcess.RunAsync("import", folder["plain.csv"], "--exit", "--data", folder["book"]);

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Contains("0 new entries, 1 were there already", run.Output, StringComparison.Ordinal);
    }
}
