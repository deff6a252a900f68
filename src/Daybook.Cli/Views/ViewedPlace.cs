using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Core.Operations;
using Daybook.Subjects;

namespace Daybook.Cli.Views;

/// <summary>The options that name a book to be looked at: one whose ledgers are read, or one that a node shows.</summary>
/// <param name="variable">Looks up an environment variable.</param>
/// <param name="isWritable">Whether the command changes the book.</param>
internal sealed class ViewedPlace(Func<string, string?> variable, bool isWritable = false) : IBookPlace<BookOperations>
{
    private readonly BookPlace _place =
        new(", or http://HOST:PORT for a running node that serves the dashboard") { IsWritable = isWritable };
    private readonly TokenOption _token = new(variable);

    public void AddTo(Command command)
    {
        _place.AddTo(command);
        command.Options.Add(_token.Option);
    }

    /// <inheritdoc cref="BookPlace.OpenAsync"/>
    public async Task<BookOperations> OpenAsync(ParseResult words, CancellationToken cancellationToken, bool readsAll = true)
    {
        var book = await ConnectAsync(words, readsAll, cancellationToken).ConfigureAwait(false);
        try
        {
            await TenantOption.WarnIfUnknownAsync(book, words, cancellationToken).ConfigureAwait(false);
            return book;
        }
        catch
        {
            await book.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc cref="BookAddress.Stored.OpenKeys"/>
    public (ISubjectKeyStore Store, string Place)? OpenKeys(ParseResult words) =>
        AddressSchemes.Parse(_place.Name(words)!) is BookAddress.AtNode ? null : _place.Find(words)!.OpenKeys();

    /// <summary>Whether the book is closed while it is looked at.</summary>
    public bool IsClosed(ParseResult words) => AddressSchemes.Parse(_place.Name(words)!) is BookAddress.InFolder;

    private async Task<BookOperations> ConnectAsync(ParseResult words, bool readsAll, CancellationToken cancellationToken)
    {
        if (AddressSchemes.Parse(_place.Name(words)!) is BookAddress.AtNode node)
            return BookOperations.Of(node.Page, _token.Find(words));
        try
        {
            var book = await _place.OpenAsync(words, cancellationToken, readsAll).ConfigureAwait(false);
            return BookOperations.Of(book.Stored, _place.Find(words)!.OpenKeys(), book.ExpectReadableAsync);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.AlreadyInUse)
        {
            throw new DaybookException(e.Code, $"{e.Message} If it serves the dashboard, you can use --book http://HOST:PORT.", e);
        }
    }
}
