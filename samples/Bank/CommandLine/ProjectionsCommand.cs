using System.CommandLine;

namespace Bank.CommandLine;

/// <summary><c>bank projections</c>: operates the read models in PostgreSQL while a bank runs.</summary>
internal static class ProjectionsCommand
{
    /// <param name="options">The options of the program.</param>
    /// <param name="connection">The name of the connection string in the configuration.</param>
    /// <param name="schema">The schema of the read models.</param>
    public static Command Create(BankOptions options, string connection, string schema)
    {
        var operation = new Argument<string[]>("operation")
        {
            Description = "status, rebuild, switch, back, drop, verify, skip, retry or unpark, as in 'daybook projections'.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command("projections", "Watch, rebuild and verify the read models in PostgreSQL.") { operation };
        command.SetAction(async (words, token) =>
        {
            var (output, error) = (words.InvocationConfiguration.Output, words.InvocationConfiguration.Error);
            var postgres = options.Read(words).Postgres ?? Environment.GetEnvironmentVariable($"ConnectionStrings__{connection}");
            if (string.IsNullOrWhiteSpace(postgres))
            {
                await error.WriteLineAsync("bank: 'projections' needs read models in PostgreSQL: --postgres CONNECTION");
                return 2;
            }
            var database = new PostgresProjectionOptions { ConnectionString = postgres, Schema = schema };
            return await ProjectionCommands.RunAsync(words.GetValue(operation) ?? [], database, output, error, token);
        });
        return command;
    }
}
