using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Features;

namespace Daybook.Cli.Outcomes;

/// <summary><c>daybook rejections</c>: the rejected commands of one aggregate, for somebody who has no command id.</summary>
internal static class RejectionsCommand
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var stream = new Argument<string>("stream") { Description = "The aggregate's stream, such as account/alice." };
        var tenant = new Option<string?>("--tenant", "--scope") { HelpName = "TENANT", Description = "The scope that has the stream." };
        var limit = new Option<int?>("--limit") { HelpName = "N", Description = "The most commands to list, up to 10,000. Default 100." };
        var until = TimeOption.Create("--until", "Leave out commands after this time.");
        var (place, report) = (new ViewedPlace(variable), CreateReport());
        var command = new Command("rejections",
            "List the rejected commands that named an aggregate, newest first. Exits with 1 if there are none.")
        {
            stream, tenant, limit, until,
        };
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            var (commands, hasMore, notes) = await book.RejectionsAsync(token,
                ("stream", words.GetRequiredValue(stream)), ("tenant", words.GetValue(tenant)),
                ("limit", words.GetValue(limit)?.ToString(CultureInfo.InvariantCulture)),
                ("until", words.GetValue(until)?.ToString("O", CultureInfo.InvariantCulture))).ConfigureAwait(false);
            await report.WriteAsync(words, commands,
                $"No rejections of '{words.GetValue(stream)}' found within the command retention. A stream is named CATEGORY/KEY; for a " +
                "tenant's stream, pass --tenant.").ConfigureAwait(false);
            await LineWriter.WriteLinesAsync(words.InvocationConfiguration.Error,
                hasMore ? notes.Append("There may be older ones. Raise --limit, or pass --until.") : notes).ConfigureAwait(false);
            return commands.Count > 0 ? 0 : 1;
        });
    }

    private static Report<OutcomeReport> CreateReport() => new(
        ("time", OutcomeText.Time), ("command", each => each.Type), ("user", each => each.User), ("id", each => each.Command),
        ("aggregates", OutcomeText.Aggregates), ("reason", OutcomeText.Reason));
}
