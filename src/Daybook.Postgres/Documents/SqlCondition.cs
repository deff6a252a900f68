using System.Globalization;
using System.Text.Json;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>A condition of the application: SQL with <c>{0}</c> and so on as placeholders for its arguments.</summary>
internal sealed record SqlCondition(string Format, IReadOnlyList<QueryArgument> Arguments)
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not a valid format string, or a value in it cannot
    /// be sent.</exception>
    internal static SqlCondition Of(FormattableString condition, JsonSerializerOptions json)
    {
        ArgumentNullException.ThrowIfNull(condition);
        var parsed = new SqlCondition(condition.Format, [.. condition.GetArguments().Select(a => QueryArgument.Of(a, json))]);
        try
        {
            parsed.Sql(1);
            return parsed;
        }
        catch (FormatException error)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The condition '{condition.Format}' refers to a missing argument: {error.Message}", error);
        }
    }

    /// <summary>Adds the arguments to a command, and returns the SQL.</summary>
    internal string Sql(NpgsqlCommand command)
    {
        var first = command.Parameters.Count + 1;
        foreach (var argument in Arguments)
            command.Parameters.Add(new NpgsqlParameter { Value = argument.Value ?? DBNull.Value });
        return Sql(first);
    }

    /// <summary>The line break ends a comment.</summary>
    private string Sql(int first) =>
        $"({string.Format(CultureInfo.InvariantCulture, Format, [.. Arguments.Select((each, i) => $"${first + i}{each.Cast}")])}\n)";
}
