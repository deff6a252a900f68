using System.CommandLine;

namespace Daybook.Cli.Books;

/// <summary>The options that name a book, and the way to open it.</summary>
internal interface IBookPlace<TBook>
{
    void AddTo(Command command);

    Task<TBook> OpenAsync(ParseResult words, CancellationToken cancellationToken, bool readsAll = true);
}

internal static class BookPlaces
{
    /// <summary>Gives a command the options of a place, and an action during which the book is open. It returns the exit code.</summary>
    public static Command Runs<TBook>(this Command command, IBookPlace<TBook> place,
        Func<TBook, ParseResult, CancellationToken, Task<int>> action, bool readsAll = true)
        where TBook : IAsyncDisposable
    {
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var book = await place.OpenAsync(words, token, readsAll).ConfigureAwait(false);
            return await action(book, words, token).ConfigureAwait(false);
        });
        return command;
    }

    /// <summary>The same for an action without an exit code.</summary>
    public static Command Runs<TBook>(this Command command, IBookPlace<TBook> place,
        Func<TBook, ParseResult, CancellationToken, Task> action, bool readsAll = true)
        where TBook : IAsyncDisposable => command.Runs(place, async (book, words, token) =>
        {
            await action(book, words, token).ConfigureAwait(false);
            return 0;
        }, readsAll);
}
