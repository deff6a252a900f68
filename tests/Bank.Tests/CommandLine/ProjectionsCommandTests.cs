using Bank.Tests.Running;

namespace Bank.Tests.CommandLine;

public sealed class ProjectionsCommandTests
{
    [Theory]
    [InlineData("", "Specify one of these commands")]
    [InlineData("frob", "no command 'projections frob'")]
    [InlineData("rebuild", "The name of the projection is missing")]
    [InlineData("drop tally --build", "--build needs a value")]
    [InlineData("drop tally --build x", "--build must be a non-negative integer")]
    [InlineData("skip tally 1@", "'1@' is not a position")]
    [InlineData("back tally --force", "'--force' was not understood")]
    public async Task Invalid_operation_is_reported_before_the_database_is_used(string operation, string error)
    {
        var run = await InProcess.RunAsync(
            ["projections", "--postgres=unused", .. operation.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
    }
}
