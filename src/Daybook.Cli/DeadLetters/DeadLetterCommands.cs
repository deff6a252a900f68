using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;
using Daybook.Reactions;

namespace Daybook.Cli.DeadLetters;

/// <summary><c>daybook dead-letters</c>: the events that reactions have given up on.</summary>
internal sealed class DeadLetterCommands
{
    private readonly Argument<string> _reaction = new("reaction") { Description = "The name of the reaction." };
    private readonly Argument<string?> _stream = new("stream") { Description = "Only this stream.", Arity = ArgumentArity.ZeroOrOne };
    private readonly Argument<long?> _version = new("version") { Description = "Only this version.", Arity = ArgumentArity.ZeroOrOne };
    private readonly TenantOption _tenant = new();
    private readonly Report<DeadLetter> _report = new(
        ("reaction", each => each.Reaction), ("stream", each => each.Stream), ("version", each => each.Version.Value),
        ("type", each => each.Type), ("attempts", each => each.Attempts), ("failed at", each => each.FailedAt),
        ("error", each => each.Error.ReplaceLineEndings(" ")));

    private delegate Task Act(BookOperations book, IReadOnlyList<DeadLetter> letters, CancellationToken cancellationToken);

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("dead-letters", "List, replay and drop the events that reactions have given up on.")
        {
            new DeadLetterCommands().List(new ViewedPlace(variable)),
            new DeadLetterCommands().Replay(new NodePlace(variable)),
            new DeadLetterCommands().Drop(new NodePlace(variable)),
        };

    private Command List(ViewedPlace place)
    {
        var reaction = new Argument<string?>("reaction") { Description = "Only this reaction.", Arity = ArgumentArity.ZeroOrOne };
        var list = new Command("list", "List dead letters. Exits with 1 if there are any.") { reaction };
        _tenant.AddTo(list);
        _report.AddTo(list);
        return list.Runs(place, async (book, words, token) =>
        {
            var letters = await OfTenantAsync(book, words.GetValue(reaction), words, token).ConfigureAwait(false);
            await _report.WriteAsync(words, letters, "No dead letters found.").ConfigureAwait(false);
            return letters.Count == 0 ? 0 : 1;
        });
    }

    private Command Replay(NodePlace node) => Acting(
        new Command("replay", "Redeliver dead letters, each stream in order until one fails. Exits with 1 if any remain."),
        node, "Replayed", ReplayAsync);

    private Command Drop(NodePlace node)
    {
        var all = new Option<bool>("--all") { Description = "Drop all dead letters of the reaction." };
        var drop = new Command("drop", "Delete dead letters without delivering their events.") { all };
        drop.Validators.Add(words =>
        {
            if (words.GetValue(all) == words.GetResult(_stream) is { Tokens.Count: > 0 })
                words.AddError("Specify either a stream or --all.");
        });
        return Acting(drop, node, "Dropped", DropAsync);
    }

    private Command Acting(Command command, NodePlace node, string done, Act act)
    {
        foreach (var argument in new Argument[] { _reaction, _stream, _version })
            command.Arguments.Add(argument);
        _tenant.AddTo(command);
        _report.AddTo(command);
        return command.Runs(node, async (book, words, token) =>
        {
            await TenantOption.WarnIfUnknownAsync(book, words, token).ConfigureAwait(false);
            var chosen = await ChosenAsync(book, words, token).ConfigureAwait(false);
            await act(book, chosen, token).ConfigureAwait(false);
            if (chosen.Count == 0 && words.GetValue(_stream) is { } stream)
                await words.InvocationConfiguration.Error.WriteLineAsync(
                    $"No such dead letter in stream '{stream}'. 'daybook dead-letters list' shows the streams and versions.")
                    .ConfigureAwait(false);
            var left = (await ListAsync(book, reaction: null, token).ConfigureAwait(false))
                .IntersectBy(chosen.Select(letter => (letter.Reaction, letter.Id)), letter => (letter.Reaction, letter.Id)).ToList();
            if (!_report.IsJson(words))
                await words.InvocationConfiguration.Output
                    .WriteLineAsync($"{done} {chosen.Count - left.Count} of {chosen.Count} dead letters.").ConfigureAwait(false);
            if (left.Count > 0 || _report.IsJson(words))
                await _report.WriteAsync(words, left).ConfigureAwait(false);
            return left.Count > 0 || (chosen.Count == 0 && words.GetValue(_stream) is not null) ? 1 : 0;
        });
    }

    private async Task<IReadOnlyList<DeadLetter>> ChosenAsync(BookOperations book, ParseResult words, CancellationToken cancellationToken)
    {
        var (stream, version) = (words.GetValue(_stream) is { } name ? _tenant.Prefix(words, name) : null, words.GetValue(_version));
        var letters = await OfTenantAsync(book, words.GetRequiredValue(_reaction), words, cancellationToken).ConfigureAwait(false);
        return [.. letters.Where(each => stream is null || each.Stream.Value == stream)
            .Where(each => version is null || each.Version.Value == version)];
    }

    private async Task<IReadOnlyList<DeadLetter>> OfTenantAsync(
        BookOperations book, string? reaction, ParseResult words, CancellationToken cancellationToken)
    {
        var isOfTenant = _tenant.Filter(words);
        return [.. (await ListAsync(book, reaction, cancellationToken).ConfigureAwait(false)).Where(each => isOfTenant(each.Stream.Value))];
    }

    private static Task<IReadOnlyList<DeadLetter>> ListAsync(BookOperations book, string? reaction, CancellationToken cancellationToken) =>
        book.QueryAsync<IReadOnlyList<DeadLetter>>(cancellationToken, ("reaction", reaction));

    private static async Task ReplayAsync(BookOperations book, IReadOnlyList<DeadLetter> letters, CancellationToken cancellationToken)
    {
        foreach (var stream in letters.GroupBy(letter => letter.Stream))
        {
            foreach (var letter in stream)
            {
                if (!await book.ReplayAsync(letter, cancellationToken).ConfigureAwait(false))
                    break;
            }
        }
    }

    private static async Task DropAsync(BookOperations book, IReadOnlyList<DeadLetter> letters, CancellationToken cancellationToken)
    {
        foreach (var letter in letters)
            await book.DropAsync(letter, cancellationToken).ConfigureAwait(false);
    }
}
