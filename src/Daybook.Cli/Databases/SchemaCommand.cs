using System.CommandLine;
using Daybook.Cli.Reports;
using Daybook.Postgres;
using Daybook.Postgres.Store;

namespace Daybook.Cli.Databases;

/// <summary><c>daybook schema</c>: prints <see cref="PostgresSchema.Script"/>. It connects to nothing.</summary>
internal static class SchemaCommand
{
    public static Command Create()
    {
        var schema = new Option<string>("--schema")
        {
            HelpName = "NAME", Description = "The book's schema, as passed to UsePostgres.",
            DefaultValueFactory = _ => new PostgresOptions().Schema,
        };
        var role = new Option<string?>("--role")
        {
            HelpName = "ROLE",
            Description = "The application's role, to grant permissions to. Omit it if that role runs the SQL.",
        };
        var command = new Command("schema", "Print the SQL that creates or migrates the schemas of a book in PostgreSQL.") { schema, role };
        command.SetAction((words, _) =>
            LineWriter.KeepingLayout(words.InvocationConfiguration.Output)
                .WriteAsync(PostgresSchema.Script(words.GetRequiredValue(schema), words.GetValue(role))));
        return command;
    }
}
