using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Postgres;

namespace Daybook.Cli.Projections;

/// <summary>The options that name the database of read models.</summary>
/// <param name="variable">Looks up an environment variable.</param>
internal sealed class ReadModelOptions(Func<string, string?> variable)
{
    /// <summary>The variable that is taken in place of the option. It is not the option's default value, which the help would print.
    /// </summary>
    public const string Variable = "DAYBOOK_POSTGRES";

    private static readonly string s_defaultSchema = new PostgresProjectionOptions { ConnectionString = "" }.Schema;

    public Option<string?> Connection { get; } = new("--postgres")
    {
        HelpName = "CONNECTION",
        Description = $"The read model database: a connection string or {PostgresAddress.Form}. Default: the variable {Variable}.",
    };

    public Option<string?> Schema { get; } =
        new("--schema") { HelpName = "NAME", Description = $"The read model schema. Default: {s_defaultSchema}." };

    /// <returns>Null if no database is named.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: its address is malformed.</exception>
    public PostgresProjectionOptions? Find(ParseResult words) =>
        (words.GetValue(Connection) ?? variable(Variable)) is { Length: > 0 } text ? At(PostgresAddress.Parse(text), words) : null;

    public PostgresProjectionOptions At(PostgresAddress database, ParseResult words) =>
        new() { ConnectionString = database.ConnectionString, Schema = words.GetValue(Schema) ?? database.Schema ?? s_defaultSchema };
}
