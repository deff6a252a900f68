using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Features;

namespace Daybook.Cli.Outcomes;

/// <summary><c>daybook timeline</c>: all commands of a correlation, each after its cause.</summary>
internal static class TimelineCommand
{
    private const int MostIndents = 8;

    private const string Stopped = "The search stopped at its limit, so earlier commands may be missing.";

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var correlation = new Argument<string>("correlation") { Description = "The correlation id, as 'daybook outcome' shows it." };
        var tenant = new Option<string?>("--tenant", "--scope") { HelpName = "TENANT", Description = "Only this tenant's commands." };
        var all = new Option<bool>("--all") { Description = "Search all records, instead of the last million of each partition." };
        var (place, report) = (new ViewedPlace(variable), new Report<OutcomeReport>(Lines));
        var command = new Command("timeline",
            "Show the accepted and rejected commands of a correlation in causal order. Exits with 1 if there are none.")
        {
            correlation, tenant, all,
        };
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            var (commands, hasMore, notes) = await book.TimelineAsync(token,
                ("correlation", words.GetRequiredValue(correlation)), ("tenant", words.GetValue(tenant)),
                ("records", words.GetValue(all) ? long.MaxValue.ToString(CultureInfo.InvariantCulture) : null)).ConfigureAwait(false);
            await report.WriteAsync(words, commands, $"No commands found with the correlation id '{words.GetValue(correlation)}'.")
                .ConfigureAwait(false);
            await LineWriter.WriteLinesAsync(words.InvocationConfiguration.Error,
                hasMore ? notes.Append(words.GetValue(all) ? Stopped : $"{Stopped} Pass --all.") : notes).ConfigureAwait(false);
            return commands.Count > 0 ? 0 : 1;
        });
    }

    private static IEnumerable<string> Lines(IReadOnlyCollection<OutcomeReport> commands)
    {
        foreach (var each in commands)
        {
            var (time, indent) = (OutcomeText.Time(each), new string(' ', 2 + (2 * Math.Min(each.Depth ?? 0, MostIndents))));
            var sender = (each.SentBy ?? each.User) is { } name ? $", sent by {name}" : "";
            var tenant = each.Tenant is null ? "" : $", tenant {each.Tenant}";
            yield return $"{time}{indent}{each.Type ?? "Command"} {each.Command}{sender}{tenant}";
            var lines = each.Outcome == "accepted"
                ? each.DescribeEvents().DefaultIfEmpty($"accepted; aggregates: {OutcomeText.Aggregates(each)}")
                : [$"rejected: {OutcomeText.Reason(each)}; aggregates: {OutcomeText.Aggregates(each)}"];
            foreach (var line in lines)
                yield return $"{new string(' ', time.Length)}{indent}- {line}";
        }
    }
}
