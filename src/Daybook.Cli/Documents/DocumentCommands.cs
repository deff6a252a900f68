using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Documents;

/// <summary><c>daybook documents</c>: the documents of read models, as the application reads them.</summary>
internal sealed class DocumentCommands(NodePlace node)
{
    private readonly Argument<string> _name = new("name") { Description = "The projection, or the read model of an aggregate." };
    private readonly Argument<string> _key = new("key")
    {
        Description = "The document's key, as text. If it starts with - or @, put it last, after --.",
    };
    private readonly TenantOption _tenant = new("The tenant of the document, which then has its plain key.");

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) =>
        new("documents", "Show a document of a read model.") { new DocumentCommands(new NodePlace(variable)).Show() };

    private Command Show()
    {
        var command = new Command("show", "Print the document with a key as JSON. Exits with 1 if there is none.") { _name, _key };
        _tenant.AddTo(command);
        node.AddTo(command);
        command.SetAction(ShowAsync);
        return command;
    }

    private async Task<int> ShowAsync(ParseResult words, CancellationToken cancellationToken)
    {
        if (node.Find(words) is not BookAddress.AtNode)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "Only the application knows which build of a read model is current, and whether it may hold personal data. " +
                "Specify a running node as http://HOST:PORT.");
        var console = words.InvocationConfiguration;
        var name = words.GetRequiredValue(_name);
        var key = words.GetRequiredValue(_key);
        await using var book = node.Connect(words);
        await TenantOption.WarnIfUnknownAsync(book, words, cancellationToken).ConfigureAwait(false);
        var found = await book
            .QueryAsync<DocumentReport>(cancellationToken, ("projection", name), ("key", key), ("tenant", _tenant.Name(words)))
            .ConfigureAwait(false);
        if (found.Document is { } json)
            await LineWriter.KeepingLayout(console.Output).WriteLineAsync(json).ConfigureAwait(false);
        else
            await console.Error.WriteLineAsync($"'{name}' has no document with the key '{key}'.").ConfigureAwait(false);
        if (found.Note is { } note)
            await console.Error.WriteLineAsync(note).ConfigureAwait(false);
        return found.Document is null ? 1 : 0;
    }
}
