using System.CommandLine;

namespace Daybook.Cli.Books;

/// <summary>The options that name a book whose ledgers are read: one in a folder that no process has open, or one on a server, which may
/// be in use. It is not taken over.</summary>
/// <param name="orElse">Describes what else the option takes, after a comma; null for nothing.</param>
internal sealed class BookPlace(string? orElse = null) : IBookPlace<AttachedBook>
{
    private readonly Option<string?> _book =
        new("--book") { HelpName = "PLACE", Required = true, Description = $"The book: {AddressSchemes.Stores}{orElse}." };

    private readonly Option<string?> _under = UnderPlace.Option();
    private readonly ClusterOptions _cluster = new();

    /// <summary>Whether the book may be left out. Default false.</summary>
    public bool IsOptional
    {
        init => _book.Required = !value;
    }

    /// <summary>Whether the command changes the book. Default false: a book in a folder is opened read-only.</summary>
    public bool IsWritable { get; init; }

    /// <summary>Whether a deleted book opens too, so that a move can finish its last step. Default false.</summary>
    public bool AcceptsDeleted { get; init; }

    /// <summary>The clock for a <see cref="FolderSnapshot"/> of a folder that is in use. Default null: such a folder is an error.</summary>
    public TimeProvider? SnapshotClock { get; init; }

    public void AddTo(Command command)
    {
        command.Options.Add(_book);
        command.Options.Add(_under);
        _cluster.AddTo(command);
    }

    /// <summary>What names the book; null for nothing.</summary>
    public string? Name(ParseResult words) => words.GetValue(_book);

    /// <summary>Where the book is; null when none is named.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is no place, or has no ledgers to read.</exception>
    public BookAddress.Stored? Find(ParseResult words) => Name(words) is { } place ? Find(words, place) : null;

    /// <summary>Where another place of the same command is. It is reached with the same options.</summary>
    public BookAddress.Stored Find(ParseResult words, string place) => _cluster.Find(words, place);

    /// <summary>Its under-store, as it was named; null for none.</summary>
    public string? Under(ParseResult words) => words.GetValue(_under);

    /// <param name="words">The command line.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <param name="readsAll">Whether all ledgers are read, so that the under-store of a book with tiers must be named once some have left
    /// for it.</param>
    /// <exception cref="DaybookException">There is no book, or it cannot be read.</exception>
    public async Task<AttachedBook> OpenAsync(ParseResult words, CancellationToken cancellationToken, bool readsAll = true)
    {
        var book = IsWritable
            ? await AttachedBook.OpenWritableAsync(Find(words)!, cancellationToken).ConfigureAwait(false)
            : await OpenReadOnlyAsync(Find(words)!, cancellationToken).ConfigureAwait(false);
        try
        {
            if (!AcceptsDeleted)
                await book.Stored.ExpectNotDeletedAsync(cancellationToken).ConfigureAwait(false);
            return readsAll || Under(words) is not null
                ? await book.WithTiersAsync(Under(words), cancellationToken).ConfigureAwait(false) : book;
        }
        catch
        {
            await book.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task<AttachedBook> OpenReadOnlyAsync(BookAddress.Stored address, CancellationToken cancellationToken)
    {
        try
        {
            return await AttachedBook.OpenAsync(address, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.AlreadyInUse && SnapshotClock is { } time
            && address is BookAddress.InFolder { Folder: var folder })
        {
            if (!FolderSnapshot.IsSupported(folder))
                throw new DaybookException(e.Code, "The book is in use. The tool cannot back up a running book on Windows or on a " +
                    "network file system. Stop the application, or call Admin.BackUpAsync in it.", e);
            return await FolderSnapshot.OpenAsync(folder, time, cancellationToken).ConfigureAwait(false);
        }
    }
}
