using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Core.Operations;

namespace Daybook.Cli.Nodes;

/// <summary>The options that name a node of a book, for what no ledger shows.</summary>
/// <param name="variable">Looks up an environment variable.</param>
/// <param name="orElse">Describes what else can be named, after a comma; null for nothing.</param>
internal sealed class NodePlace(Func<string, string?> variable, string? orElse = null) : IBookPlace<BookOperations>
{
    private readonly TokenOption _token = new(variable);
    private readonly Option<string?> _book = new("--book")
    {
        HelpName = "PLACE", Description = $"A node of the book, as http://HOST:PORT{orElse}.", Required = orElse is null,
    };

    /// <summary>The options.</summary>
    public IReadOnlyList<Option> Options => [_book, _token.Option];

    public void AddTo(Command command)
    {
        foreach (var option in Options)
            command.Options.Add(option);
    }

    public Task<BookOperations> OpenAsync(ParseResult words, CancellationToken cancellationToken, bool readsAll = true) =>
        Task.FromResult(Connect(words));

    /// <summary>The address that is named, of a node or not; null for none.</summary>
    public BookAddress? Find(ParseResult words) => words.GetValue(_book) is { } text ? AddressSchemes.Parse(text) : null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the place is no node.</exception>
    public BookOperations Connect(ParseResult words) => Find(words) is BookAddress.AtNode node
        ? BookOperations.Of(node.Page, _token.Find(words))
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"This command needs a running node. Specify it as http://HOST:PORT{orElse}.");
}
