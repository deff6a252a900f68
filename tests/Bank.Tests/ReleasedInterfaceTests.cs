using Bank.CommandLine;
using Bank.Import;
using Daybook.Compatibility.Tests.Pinned;

namespace Bank.Tests;

/// <summary>The command line and the HTTP routes of every release still exist.</summary>
public sealed class ReleasedInterfaceTests
{
    [Fact]
    public void Bank_keeps_its_commands() => ReleasedLists.ExpectKept(
        "bank.commands.txt", CommandLines.Of("bank", BankProgram.Commands(new BankOptions(), TextWriter.Null, isTerminal: false)));

    [Fact]
    public async Task Bank_keeps_its_routes()
    {
        using var folder = new TemporaryFolder();
        await using var app = BankServer.Build(
            new BankArguments { DataFolder = folder.Path }, new StartupImportPlan([], TextWriter.Null, IsTerminal: false));

        ReleasedLists.ExpectKept("bank.routes.txt", Routes.Of(app));
    }
}
