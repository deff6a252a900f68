using System.CommandLine;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;
using Daybook.Core.Operations;
using Daybook.Scheduling;

namespace Daybook.Cli.Redactions;

/// <summary><c>daybook redact</c>: replaces fields of stored events.</summary>
internal sealed class RedactCommand(NodePlace node)
{
    /// <summary>A change of owner shows as an error for a moment.</summary>
    private const int LooksUntilStuck = 50;

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(200);

    private readonly Argument<string> _stream = new("stream") { Description = "The stream of the events." };
    private readonly Argument<long[]> _versions = new("version") { Description = "Their versions.", Arity = ArgumentArity.OneOrMore };
    private readonly Option<string[]> _fields = new("--field")
    {
        HelpName = "PATH[=VALUE]", Required = true,
        Description = "A field such as card.number, and optionally its new value. Repeat it for several fields.",
    };
    private readonly Option<string> _reason = new("--reason")
    {
        HelpName = "TEXT", Required = true, Description = "Why the fields are replaced. It is recorded, so do not quote them.",
    };
    private readonly Option<string?> _tenant = new("--tenant")
    {
        HelpName = "NAME", Description = "The tenant of the stream, which then has its plain key.",
    };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show what would change, and change nothing." };
    private readonly Option<bool> _doubtful = new("--include-doubtful")
    {
        Description = "Also replace the matches that the dry run lists as doubtful. This is not possible afterwards.",
    };
    private readonly Confirmation _confirmation = new();

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) => new RedactCommand(new NodePlace(variable)).Create();

    private Command Create()
    {
        var command = new Command("redact",
            "Replace fields of stored events, and remove their old values from the book for good. Exits with 1 if that is stuck.")
        {
            _stream, _versions, _fields, _reason, _tenant, _dryRun, _doubtful, _confirmation.Option,
        };
        foreach (var option in node.Options)
            command.Options.Add(option);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var (output, tenant) = (words.InvocationConfiguration.Output, words.GetValue(_tenant));
        var request = new RedactionRequest(new StreamId(words.GetRequiredValue(_stream)), words.GetRequiredValue(_versions),
            Array.ConvertAll(words.GetRequiredValue(_fields), FieldOf), words.GetRequiredValue(_reason))
        {
            IncludeDoubtful = words.GetValue(_doubtful),
        };
        await using var book = node.Connect(words);
        var report = await book.RedactAsync(request, tenant, isDryRun: true, cancellationToken).ConfigureAwait(false);
        await LineWriter.WriteLinesAsync(output, (report ?? "The fields already have these values.").Split('\n')).ConfigureAwait(false);
        if (words.GetValue(_dryRun))
        {
            await output.WriteLineAsync("This was a dry run. Nothing was changed.").ConfigureAwait(false);
            return 0;
        }
        if (report is not null)
        {
            await _confirmation.RequireAsync(words, "The redaction", "This cannot be undone. Type 'redact' to confirm:", "redact")
                .ConfigureAwait(false);
            await book.RedactAsync(request, tenant, isDryRun: false, cancellationToken).ConfigureAwait(false);
        }
        return await FollowAsync(book, output, cancellationToken).ConfigureAwait(false);
    }

    private static RedactedField FieldOf(string text) =>
        text.Split('=', 2) is [var path, var replacement] ? new(path, replacement) : new(text);

    /// <summary>Prints the progress until the work is done or stuck. The book continues if the tool is interrupted.</summary>
    private static async Task<int> FollowAsync(BookOperations book, TextWriter output, CancellationToken cancellationToken)
    {
        var (shown, failures) = (-1, 0);
        while (await book.RedactionProgressAsync(cancellationToken).ConfigureAwait(false) is var (partitions, done, error))
        {
            if ((failures = error is null ? 0 : failures + 1) == LooksUntilStuck)
            {
                await output.WriteLineAsync($"The redaction is stuck, and the book keeps trying: {error}").ConfigureAwait(false);
                return 1;
            }
            if (done != shown)
                await output.WriteLineAsync($"Redacting: {shown = done} of {partitions} partitions are done.").ConfigureAwait(false);
            await Scheduler.ThreadPool.DelayAsync(s_look, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
        await output.WriteLineAsync("The redaction is complete. Earlier backups and read models still have the old values.")
            .ConfigureAwait(false);
        return 0;
    }
}
