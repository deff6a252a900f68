using System.CommandLine;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;

namespace Daybook.Cli.Removals;

/// <summary><c>daybook redact</c>: replaces fields of stored events.</summary>
internal sealed class RedactCommand(NodePlace node)
{
    private static readonly ProgressPrinter s_progress = new("redaction", "Redacting", "Earlier backups still have the old values.");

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
    private readonly Option<bool> _certainOnly = new("--exclude-doubtful") { Description = "Leave the doubtful matches as they are." };
    private readonly Option<bool> _force = ForceOption.Create();
    private readonly Confirmation _confirmation = new();

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) => new RedactCommand(new NodePlace(variable)).Create();

    private Command Create()
    {
        var command = new Command("redact",
            "Replace fields of stored events, and remove their old values from the book for good. Exits with 1 if that is stuck.")
        {
            _stream, _versions, _fields, _reason, _tenant, _dryRun, _doubtful, _certainOnly, _force, _confirmation.Option,
        };
        node.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var (output, tenant) = (words.InvocationConfiguration.Output, words.GetValue(_tenant));
        var request = new RedactionRequest(new StreamId(words.GetRequiredValue(_stream)), words.GetRequiredValue(_versions),
            Array.ConvertAll(words.GetRequiredValue(_fields), FieldOf), words.GetRequiredValue(_reason))
        {
            IncludeDoubtful = words.GetValue(_doubtful), ExcludeDoubtful = words.GetValue(_certainOnly), Force = words.GetValue(_force),
        };
        await using var book = node.Connect(words);
        var report = await book.RedactAsync(request, tenant, isDryRun: true, cancellationToken).ConfigureAwait(false);
        await LineWriter.WriteLinesAsync(output, (report ?? "The fields already have these values.").Split('\n')).ConfigureAwait(false);
        if (words.GetValue(_dryRun))
        {
            await output.WriteLineAsync("This was a dry run. Nothing was changed.").ConfigureAwait(false);
            return 0;
        }
        if (report is not null || request.Force)
        {
            await _confirmation.RequireAsync(words, "The redaction", "This cannot be undone. Type 'redact' to confirm:", "redact")
                .ConfigureAwait(false);
            await book.RedactAsync(request, tenant, isDryRun: false, cancellationToken).ConfigureAwait(false);
        }
        return await s_progress.FollowAsync(book.RedactionProgressAsync, output, cancellationToken).ConfigureAwait(false);
    }

    private static RedactedField FieldOf(string text) =>
        text.Split('=', 2) is [var path, var replacement] ? new(path, replacement) : new(text);
}
