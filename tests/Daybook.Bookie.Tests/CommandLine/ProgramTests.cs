namespace Daybook.Bookie.Tests.CommandLine;

public sealed class ProgramTests
{
    [Theory]
    [InlineData("--port 1 --no-zk", "Option '--data' is required")]
    [InlineData("--data x --no-zk", "Option '--port' is required")]
    [InlineData("--data x --port 1", "with --zk")]
    [InlineData("--data x --port 1 --zk a:1 --no-zk", "with --no-zk")]
    [InlineData("--data x --port 1 --no-zk --format", "need --zk")]
    [InlineData("--data x --port 70000 --no-zk", "--port needs a number from 1 to 65535, not '70000'")]
    [InlineData("--data x --port http --no-zk", "--port needs a number from 1 to 65535, not 'http'")]
    [InlineData("--data x --port 1 --zk a:1 --ledgers-root ledgers", "--ledgers-root needs a path")]
    [InlineData("--data x --port 1 --no-zk --host nowhere.example", "--host needs an address")]
    [InlineData("--data x --port 1 --no-zk --host 192.0.2.1", "--authority FILE, or --trusted-network")]
    [InlineData("--data --port 1", "'1'")]
    [InlineData("--data x --port 1 --zk a:1 --certificate none.pem --authority none.pem", "--certificate: none.pem cannot be used")]
    [InlineData("--data x --port 1 --zk a:1 --certificate none.pem", "must be used together")]
    [InlineData("--what", "'--what'")]
    [InlineData("replicate --lost a:1", "Option '--zk' is required")]
    [InlineData("replicate --zk a:1", "Option '--lost' is required")]
    [InlineData("replicate --zk a:1 --lost a:2 --ledgers-root ledgers", "--ledgers-root needs a path")]
    [InlineData("replicate --zk a:1 --lost a:2 --format", "'--format'")]
    public async Task Command_line_that_cannot_be_followed_is_explained_and_ends_with_2(string line, string expected)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();

        var code = await BookieProgram.RunAsync(line.Split(' '), output, error);

        Assert.Equal(2, code);
        Assert.Contains(expected, error.ToString(), StringComparison.Ordinal);
        Assert.Empty(output.ToString());
    }

    [Fact]
    public async Task Empty_file_proves_nobody()
    {
        using var folder = new TemporaryFolder();
        var empty = folder.Write("empty", "");
        using var error = new StringWriter();
        Assert.Equal(2, await BookieProgram.RunAsync(
            ["--data", "x", "--port", "1", "--zk", "a:1", "--certificate", empty, "--authority", empty, "--zk-login", empty],
            TextWriter.Null, error));
        Assert.All(["--certificate", "--authority", "--zk-login"], option =>
            Assert.Contains($"{option}: {empty} cannot be used", error.ToString(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task Help_is_not_an_error()
    {
        using var output = new StringWriter();
        Assert.Equal(0, await BookieProgram.RunAsync(["--help"], output, TextWriter.Null));
        Assert.Contains("--ledgers-root", output.ToString(), StringComparison.Ordinal);
    }
}
