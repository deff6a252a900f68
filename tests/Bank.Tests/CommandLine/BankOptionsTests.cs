using Bank.CommandLine;

namespace Bank.Tests.CommandLine;

public sealed class BankOptionsTests
{
    [Fact]
    public void Without_options_the_bank_serves_the_folder_data() => Assert.Equal(new BankArguments(), Read(""));

    [Fact]
    public void Options_may_stand_before_and_after_a_command() => Assert.Equal(
        new BankArguments { DataFolder = "/tmp/x", BookKeeper = "127.0.0.1:2181", Urls = "http://localhost:81" },
        Read("--data=/tmp/x audit --bookkeeper 127.0.0.1:2181 --port 81"));

    [Fact]
    public void More_host_names_may_be_given() =>
        Assert.Equal("bank.example;*.example.org", Read("--hosts bank.example;*.example.org").Hosts);

    [Theory]
    [InlineData("--postgres Host=db;Database=bank")]
    [InlineData("--postgres=Host=db;Database=bank")]
    public void A_connection_string_keeps_its_equals_signs(string line) => Assert.Equal("Host=db;Database=bank", Read(line).Postgres);

    [Theory]
    [InlineData("serve --exit", "serve")]
    [InlineData("--exit serve", "serve")]
    [InlineData("--csv balances", "balances")]
    [InlineData("help", "help")]
    [InlineData("projections rebuild balances --version 2 --no-wait --postgres=Host=db", "projections")]
    public void Command_lines_of_earlier_releases_are_understood(string line, string command)
    {
        var words = Parse(line, new BankOptions());
        Assert.Empty(words.Errors);
        Assert.Equal(command, words.CommandResult.Command.Name);
    }

    [Theory]
    [InlineData("--csv", "'--csv' belongs to 'balances'")]
    [InlineData("--frobnicate", "'--frobnicate'")]
    [InlineData("fetch", "'fetch'")]
    [InlineData("import", "Required argument missing for command: 'import'")]
    [InlineData("import none.csv", "'none.csv'")]
    [InlineData("balances now", "'now'")]
    [InlineData("silo", "'silo' needs the ZooKeeper of its cluster: --bookkeeper HOST:PORT")]
    [InlineData("silo", "--postgres CONNECTION")]
    [InlineData("cluster --store folder", "'folder'")]
    [InlineData("audit --csv", "'--csv'")]
    [InlineData("audit --exit", "'--exit'")]
    [InlineData("--data", "'--data'")]
    [InlineData("--urls bank", "--urls needs addresses such as http://localhost:5080, not 'bank'")]
    [InlineData("--port http", "'http'")]
    [InlineData("--port 0", "--port needs a number from 1 to 65535")]
    public void What_cannot_be_followed_is_named(string line, string message) =>
        Assert.Contains(Parse(line, new BankOptions()).Errors, error => error.Message.Contains(message, StringComparison.Ordinal));

    private static BankArguments Read(string line)
    {
        var options = new BankOptions();
        var words = Parse(line, options);
        Assert.Empty(words.Errors);
        return options.Read(words);
    }

    private static System.CommandLine.ParseResult Parse(string line, BankOptions options) =>
        BankProgram.Commands(options, TextWriter.Null, isTerminal: false).Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
