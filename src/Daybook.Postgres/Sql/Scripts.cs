using Npgsql;

namespace Daybook.Postgres.Schema;

/// <summary>Texts of several statements. Npgsql splits them only while its SQL rewriting is on. Daybook.Marten compiles this file too.
/// </summary>
internal static class Scripts
{
    private const string Switch = "Npgsql.EnableSqlRewriting";

    internal static bool IsRewritingOff => AppContext.TryGetSwitch(Switch, out var isOn) && !isOn;

    /// <summary>One statement that has the server run a script. The script must not end the transaction.</summary>
    internal static string AsOne(string script) => $"do $daybook_do$ begin execute $daybook_sql${script}\n$daybook_sql$; end $daybook_do$";

    /// <summary>One statement that runs a block of PL/pgSQL.</summary>
    internal static string Block(string block) => $"do $daybook_block$ {block} $daybook_block$";

    /// <summary>What to add to a syntax error in the application's SQL; usually nothing.</summary>
    internal static string Hint(PostgresException error) => IsRewritingOff && error.SqlState == PostgresErrorCodes.SyntaxError
        ? $" ({Switch} is off, so a command must be one statement with positional parameters; EF Core needs that switch)"
        : "";
}
